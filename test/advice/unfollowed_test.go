package advice

// unfollowed has the actions that no test follows, each as a pattern like that of Follows, with the reason.
var unfollowed = map[string]string{
	`Request a client certificate from that CA's`: "it replaces the EtcdUser with a certificate from outside Kubernetes",
	`Delete the ConfigMap only if it belongs`:     "only a race shows it, and the next reconcile reports an unreadable latch",
	`This approval has already been used`:         "it only explains; a loss with the ID of a recovered one cannot be caused",

	`because they hold the data$`:          copied,
	`because they hold the data of`:        copied,
	`If it still responds, copy the`:       copied,
	`^copy the data .* save \([^:]*\)$`:    copied,
	`^Copy the data into a new cluster \(`: copied,
}

const copied = "it gives the cluster up for a manual copy with etcdctl and etcdutl, which the simulation does not model"

// overridden are the actions in the table of reasons that no status shows, because every problem with that cause has a
// more exact one.
var overridden = []string{
	// EtcdCluster
	`Point the Service at the members`,
	`Set spec.version back to the version`,
	`Upgrade spec.version one minor version`,
	`Give the operator's user the root role`,
	`Revert the change to spec.access.authentication`,
	`to Enabled, create the user client, or run`,
	`to the latest patch release`,
	`or review the recovery plan with`,
	`2380 between the members' Pods and nodes`,
	`Bring its node or volume back`,
	`Put its data back`,
	`Keep the PVCs, and review the plan`,
	`Put back the volumes that hold`,
	`Check the peer URLs with etcdctl member list`,
	`Find out which member has the correct data`,
	`Delete keys and compact the history`,
	`Raise spec.storage.size, or set spec.storage.maxSize`,
	`Restart its container, and keep its Pod`,
	`^Raise spec.podTemplate.spec.resources.limits.memory$`,
	`Use a StorageClass that allows volume expansion`,

	// Takeovers
	`Set spec.adopt.takeOver to status`,
	`Stop all members of the source`,
	`Correct spec.adopt. If you remove it, a new`,
	`To try again, remove spec.adopt.takeOver`,
	`Check the source's data before you delete`,
	`^Check the Pod's node$`,

	// EtcdArchive and EtcdUser
	`Create the EtcdArchive again, or confirm`,
	`Restore the earlier history, or confirm`,
	`Stop the other cluster's backups to this folder`,
	`Set spec.access.authentication of the EtcdCluster to Enabled`,
	`Choose another name, or delete the existing user`,
	`Request fewer permissions, or ask the cluster's owner`,
}
