package main

// exemptions are the permissions that the operator needs although the audit log may show no request for them, each with
// the reason.
func exemptions() map[string]string {
	const ownership = "OwnerReferencesPermissionEnforcement requires it to set an owner reference that blocks deletion"
	const adoption = "OwnerReferencesPermissionEnforcement requires it to give an existing object an owner"
	exempt := map[string]string{
		"update etcdclusters/finalizers of quorate.dev": ownership,
		"update etcdarchives/finalizers of quorate.dev": ownership,
		"update etcdbackups/finalizers of quorate.dev":  ownership,
		"delete cronjobs of batch":                      adoption,
		"delete certificates of cert-manager.io":        adoption,
		"create endpointslices/restricted of discovery.k8s.io": "OpenShift's admission requires it for a slice with the " +
			"addresses of Pods or Services",
		"patch events of events.k8s.io": "client-go patches an event that repeats within 6 minutes " +
			"(tools/events/event_broadcaster.go), which happens by chance",
	}
	for _, watched := range []string{
		"nodes", "persistentvolumes", "services", "networkpolicies of networking.k8s.io", "poddisruptionbudgets of policy",
		"etcdclusters of quorate.dev", "etcdarchives of quorate.dev", "deployments of apps", "cronjobs of batch",
		"etcdbackups of quorate.dev", "jobs of batch", "etcdusers of quorate.dev",
	} {
		exempt["list "+watched] = "a watch begins with a list where the API server cannot stream one (WatchList)"
	}
	for _, applied := range []string{
		"services", "networkpolicies of networking.k8s.io", "poddisruptionbudgets of policy", "deployments of apps",
		"cronjobs of batch", "endpointslices of discovery.k8s.io",
	} {
		exempt["create "+applied] = "a server-side apply of a missing object is also authorized as a create"
	}
	return exempt
}
