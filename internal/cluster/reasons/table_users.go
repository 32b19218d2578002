package reasons

import "github.com/quorate/quorate/api/v1alpha1"

// Reasons why an EtcdUser is not Ready.
var (
	_ = row(Cause{
		Reason: v1alpha1.ReasonNotPermitted, GracePeriod: applied, Runbook: "certificates",
		Action: "Request fewer permissions, or ask the cluster's owner to allow them in spec.access",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonAuthenticationDisabled, GracePeriod: applied, Runbook: "authentication",
		Action: "Set spec.access.authentication of the EtcdCluster to Enabled",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonUserExists, Runbook: "authentication",
		Action: "Choose another name, or delete the existing user with etcdctl user delete",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonSecretNotWritten, GracePeriod: applied, Runbook: "user-secrets",
		Action: "Check the admission webhooks for Secrets in this namespace, and the finalizers of the Secret",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonNameTooLong, Runbook: "certificates",
		Action: "Create an EtcdUser with a shorter name",
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonNoCertificate, GracePeriod: unknown, Runbook: "certificates",
		Action: "Check the CertificatesValid condition of the EtcdCluster, and the issuer of its client certificates",
	})
)
