package reasons

// DeletionNotProtected is a cluster that asks for deletion protection while an admission policy is missing.
var DeletionNotProtected = row(Cause{
	Reason: "DeletionNotProtected", Runbook: "stuck-change",
	Message: "spec.deletionProtection is set, but this cluster or its data can still be deleted, because one of " +
		"Quorate's ValidatingAdmissionPolicies or their bindings is missing",
	Action: action("Install them with the CRDs from the operator's release: kubectl apply --server-side -f " +
		"quorate-crds.yaml"),
})

// ArchiveNotProtected is a protected cluster with an annotation that confirms the deletion of an existing archive.
var ArchiveNotProtected = DeletionNotProtected.variant(
	"spec.deletionProtection is set, but an annotation allows the deletion of EtcdArchive %s", NoAction)
