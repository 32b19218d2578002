package reasons

// returnedSource ends the actions for a source that runs again. The fence is stored with the source's data, so a source
// without a volume comes back without the alarm.
const returnedSource = "If it has an alarm, do not disarm it. If it has none, it accepts writes that this cluster " +
	"lacks, so save its snapshot before you stop it"

// DetachSteps says how to take a source away from another operator. It has no command to paste, because the deletion
// is safe only after the steps before it: --cascade=orphan stops the garbage collector, but no finalizer.
const DetachSteps = "Never delete its resource while that operator runs, or scale the resource to 0, because either " +
	"can delete the volumes. Scale the operator to 0, and wait until its Pods are gone. Only then remove the " +
	"finalizers of the resource and of its members' resources, delete them with --cascade=orphan, and start the " +
	"operator again (docs/operate/move-in-recipes.md#detach-a-source-from-its-operator)"

// Actions for takeovers and aliases.
var (
	CancelTakeover                 = action("To cancel the takeover, remove spec.adopt.takeOver")
	RemoveOrSwitchAlias            = action("Remove the alias or, if its clients should use this cluster, run %s")
	RetryCopy                      = action("To retry at once, run %s")
	RenameCluster                  = action("Delete this EtcdCluster, and create it with a name other than the source's")
	CorrectSourceCredentials       = action("Correct that, or spec.adopt.clientSecret")
	RetryAfterSourceFix            = action("%s. After a fix at the source, run %s")
	ForceDeleteCopyPod             = action("If its node is down, run kubectl -n %s delete pod %s --force")
	CompleteSourceEndpoints        = action("Start or remove them, or add their URLs to spec.adopt.endpoints")
	EnableAuthenticationLikeSource = action("Set it to Enabled. The source's users, roles and passwords are kept")
	RemoveUntilTakenOver           = action("Remove it, and set it again after the takeover")
	RemoveRollBack                 = action("Remove spec.adopt.rollBack")
	IncreaseMaxPause               = action("Increase spec.adopt.maxPause with %s")
	CheckSourceQuorum              = action("Check the source's quorum, and the credentials in spec.adopt.clientSecret")
	ResolveAtSource                = action("Resolve it at the source first")
	MatchMaxRequestBytes           = action("Set max-request-bytes in spec.etcd.extraArgs to the source's value, or to %d")
	StartSourceForRollback         = action("Restore the source's Services and start it, which %s does")
	CancelRollback                 = action("To keep this cluster instead, run %s")
	AllowRejectedObject            = action("Allow that object in the quota, the admission policy or the operator's role")

	DecideWithoutRecord = action("If you have returned to the source, delete this EtcdCluster. Only if the source is " +
		"stopped for good, remove spec.adopt")
	AvoidHeadlessAliases = action("Point their clients at a Service with an address, and remove them from " +
		"spec.clientService. Or change to a DNS server that reads EndpointSlices, such as CoreDNS, and run %s")
	UnblockTrialPod       = action("If spec.adopt is wrong, correct it. Without it, the cluster starts empty")
	StopSourceBehindAlias = action("If that is not the source, remove the alias. Otherwise stop it, and keep it " +
		"stopped: %s. " + returnedSource)
	RemoveHelmHook = action("Upgrade the release without that hook, and keep it off. In Bitnami's chart, set " +
		"preUpgradeJob.enabled=false, below etcd if it is a subchart")
	DisablePreUpgradeJob = action("Set preUpgradeJob.enabled=false in the chart's values, below etcd if it is a " +
		"subchart, and confirm that with %s")
	DetachSource = action("Detach the source from that operator. " + DetachSteps + ". If the operator manages no etcd " +
		"members, instead run %s")
	CheckPathToSource = action("Check spec.adopt, and that NetworkPolicies let Pod %s reach the source. %s. If the " +
		"takeover finished long ago and this cluster was recreated, replace spec.adopt with spec.restore")
	CheckSourceEndpoints = action(
		"Check that the endpoints lead to the right cluster, and correct one of the two")
	TakeOver = action(
		"To take over, run %s. Or set spec.adopt.takeOver to %x, and stop the source when the status asks")
	StartSourceIfUnsure = action("If it was, or if you are not sure, start the source again, which cancels the " +
		"takeover. Otherwise finish the takeover with %s")
	StopFencedSource = action("Run %s. Or stop the source yourself. Scale a StatefulSet or Deployment to 0, because " +
		"a deleted Pod comes back")
	KeepUsingSource = action("Keep using the source, and take it over with an EtcdCluster of another name. To discard " +
		"those writes instead, stop the source and remove spec.adopt")
	RetryTakeover = action(
		"If you changed its Service, change it back. To try again, run %s, and approve it again")
	CheckSourceBeforeDeletingCopy = action("Check the source's data. If it is incomplete, rescue the copy, which has " +
		"revision %d. Only if it is complete, run kubectl -n %s delete pvc %s")
	LiftFenceManually = action("Resolve that. Or remove spec.adopt.takeOver, and then run etcdctl alarm disarm against " +
		"the source")
	CheckSourceMembers = action("Check that these members run, and that NetworkPolicies let the operator connect. If " +
		"the source's members have changed, run %s")
	CheckSourceAfterRollback = action("Check the source's data. If it is incomplete, stop the source, and then remove " +
		"spec.adopt.rollBack. If you lifted the fence yourself, delete this EtcdCluster")
	RemoveAdopt = action(
		"Remove spec.adopt. To take over the source, create an EtcdCluster with another name")
	AddSourceNames = action("Issue the server certificate with these names. For cert-manager, add them to " +
		"spec.tls.extraSANs")
	ReviewSourceUsers = action("Review the source's users and roles before you try again, because any user could change " +
		"them behind the fence")
)
