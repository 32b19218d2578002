package reasons

// Actions for the settings that the user passes to Pods.
var (
	FitHelperPods = action("Set spec.helperPods.resources of EtcdCluster %s to values that the %s allows, or change " +
		"the %[2]s")
	MakeHelperPodsComply = action("Change the admission policy, or comply with it in EtcdCluster %s: set " +
		"spec.helperPods (resources, serviceAccountName), spec.inheritedMetadata or the securityContext in spec.podTemplate")
	SetHelperRequests = action("Add a node, or set spec.helperPods.resources.requests of EtcdCluster %s to what the Pod " +
		"needs and a node has free")
	RaiseHelperMemory = action("Set spec.helperPods.resources.limits.memory of EtcdCluster %s to %s or more")
	FixWhatPodShows   = action("Fix what keeps the Pod from running: kubectl -n %s describe pod %s")
	RestartForPolicy  = action("Or recreate the Pods with a rolling restart: kubectl quorate restart %s -n %s")

	CorrectValue    = action("Correct or remove %s")
	SetStorageLimit = action("Set spec.podTemplate.spec.resources.limits.ephemeral-storage to %s or more")
	EncodeSecret    = action("In Secret %s, use UTF-8, and encode the values of data with base64, or use stringData")
	RaiseQuota      = action(`Raise the quota: kubectl -n %s patch resourcequota %s -p '{"spec":{"hard":{%s}}}'`)

	MakeRoomAtVolume = action("Make room on node %s, because no other can attach the volume, or lower " +
		"spec.podTemplate.spec.resources.requests")

	CorrectTemplate = action("Correct or revert your last change to spec.version, image, etcd or podTemplate: " +
		"etcd ran without it")
	RetryRollout = action("The spec has failed three times. Correct it, or fix the cause and try again: " +
		"kubectl quorate restart %s -n %s")
	LogWarnings          = action("Set log-level to warn in spec.etcd.extraArgs")
	RemoveOrEnable       = action("Remove it, or %s")
	SetHTTPPort          = action("set spec.etcd.httpPort")
	EnableTracing        = action("add enable-distributed-tracing")
	SetTokenTTL          = action("replace it with the option ttl of auth-token")
	SetProxyInstead      = action("move it to spec.helperPods.env, where it applies to backups")
	RevertOrDeleteObject = action("Revert the edit, or delete the object, and the operator creates it again (a Service " +
		"gets new addresses): kubectl -n %s delete %s %s")
	RemoveOtherBudget = action("Change its selector, or delete it: kubectl -n %s delete poddisruptionbudget %s")
	FitQuota          = action("Raise %s to %s, or lower etcd.quotaBackendBytes to %s")
)
