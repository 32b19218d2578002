package reasons

// Actions for certificates.
var (
	AwaitJointRestart = action("wait until all members can restart together, which gives them a new CA: %s")
	DeleteAllPods     = action("delete all member Pods at once, which gives them a new CA, and then restart all " +
		"clients, which lose access until they reload their Secrets")
	DeleteOrRenameSecret   = action("Delete or rename it")
	RestoreCAs             = action("Restore them, or %s")
	RenewNow               = action("To apply it now, run: kubectl quorate certificates renew %s -n %s")
	RotateNow              = action("To apply it now, set spec.tls.caRotation to a new value")
	FixRenewal             = action("Fix its renewal: %s")
	ReplaceCertificate     = action("Put a new certificate in its source, Secret %s")
	ReissueCertificates    = action("To make cert-manager reissue the others, delete the Secrets %s")
	UpdateSources          = action("Put the new ca.crt, and a certificate that it verifies, in the Secrets %s")
	CorrectTimestamp       = action("Set it to a value such as %s, or remove it")
	RestoreCASecret        = action("Restore the Secret, or %s")
	ChangeTLSMode          = action("Set another tls.mode, and tls.plainClients: true if clients need http")
	ConfirmClientsReloaded = action("%s, then run kubectl annotate --overwrite etcdclusters.quorate.dev %s -n %s %s=%s")

	RestartClients = action("Restart those that read it once, such as kube-apiserver, then set the annotation %s=%s, or " +
		"wait until %s%s")
	CheckCertManager = action("Check Certificate %s-%s, or the Certificate of its issuer's CA, to see why cert-manager " +
		"is not renewing it")
	AwaitHTTPClosed = action("Let the rolling restart that closes http finish. If it is waiting, the Progressing " +
		"condition says why")
)
