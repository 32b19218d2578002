package reasons

// DeletionNotProtected is a cluster that asks for deletion protection while the admission policy is missing.
var DeletionNotProtected = row(Cause{
	Reason: "DeletionNotProtected", Runbook: "stuck-change",
	Message: "spec.deletionProtection is set, but this cluster can still be deleted, because Quorate's " +
		"ValidatingAdmissionPolicy or its binding is missing",
	Action: action("Install both with the CRDs from the operator's release: kubectl apply --server-side -f " +
		"quorate-crds.yaml"),
})
