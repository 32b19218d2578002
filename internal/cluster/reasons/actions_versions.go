package reasons

// Actions for etcd versions.
var (
	TryReleaseIfNotStarting = action("If %s does not start, set spec.version to another release of %s")
	UpgradeToMinorFirst     = action("Set spec.version to a release of %s first")
	UseThatReleaseOrLater   = action("Set spec.version to that release or later")
	UseThatReleaseFirst     = action("Set spec.version to that release first")
	UseLaterRelease         = action("Set spec.version to a later release")
	CheckImageRewriting     = action("Check what is rewriting the images, such as an admission webhook")
	TryAnotherRelease       = action("Set spec.version to another release of %s")
	UseReleaseOfMinor       = action("Set spec.version to a release of %s")
	SetVersion              = action("To change that, set spec.version to %s")
	CopyDataToNewCluster    = action("Copy the data into a new cluster (docs/operate/copy-data.md)")

	UpgradeToPatch = action("Upgrade to %[1]s or later: kubectl -n %[2]s patch etcdclusters.quorate.dev %[3]s " +
		`--type=merge -p '{"spec":{"version":"%[1]s"}}'`)
	UpgradeWithDigest   = action("Set spec.version to %s, and spec.image.digest or tag to match that release")
	RevertVersionOrCopy = action(
		"Set spec.version back, or copy the data into a new cluster (docs/operate/copy-data.md)")
)
