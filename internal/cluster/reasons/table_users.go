package reasons

import "github.com/quorate/quorate/api/v1alpha1"

// Reasons why an EtcdUser is not Ready.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonNotPermitted, GracePeriod: applied, Runbook: "user-secrets"})
	_ = row(Cause{Reason: v1alpha1.ReasonAuthenticationDisabled, GracePeriod: applied, Runbook: "authentication"})
	_ = row(Cause{Reason: v1alpha1.ReasonUserExists, Runbook: "authentication"})

	SecretNotWritten = row(Cause{
		Reason: v1alpha1.ReasonSecretNotWritten, GracePeriod: applied, Runbook: "user-secrets",
		Action: action("Check the admission webhooks for Secrets in this namespace, and the finalizers of the Secret"),
	})
	_             = row(Cause{Reason: v1alpha1.ReasonNameTooLong, Runbook: "user-secrets"})
	NoCertificate = row(Cause{
		Reason: v1alpha1.ReasonNoCertificate, GracePeriod: unknown, Runbook: "user-secrets",
		Action: action("Check the CertificatesValid condition of the EtcdCluster, and the issuer of its client " +
			"certificates"),
	})
)
