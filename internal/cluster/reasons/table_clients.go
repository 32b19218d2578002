package reasons

import "github.com/quorate/quorate/api/v1alpha1"

// How clients reach the cluster. None of these blocks the operator.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonEnablingTLS, InProgress: true})

	PlainTextOpen = row(Cause{
		Reason: v1alpha1.ReasonPlainTextOpen, Advisory: true, Runbook: "authentication",
		Message: "members accept http (spec.tls.plainClients) and etcd's authentication is off, so anyone who " +
			"can connect can read and write all keys",
		Action: action("Move the clients to https and remove spec.tls.plainClients, or give them passwords and enable " +
			"authentication"),
	})
	AliasNotSwitched = row(Cause{
		Reason: v1alpha1.ReasonAliasNotSwitched, Advisory: true, GracePeriod: applied, Runbook: "stuck-change",
		Message: "Service %s is listed in spec.clientService.aliases, but the operator did not create it and it does not " +
			"lead to this cluster, so its clients do not see this cluster's data",
	})
	// PodNamesWithoutTakeover is AliasNotSwitched for Pod names that only a takeover can carry.
	PodNamesWithoutTakeover = AliasNotSwitched.variant("the Pod names below Service %s do not lead to this cluster, "+
		"because it has not taken over an etcd with spec.adopt",
		action("Point their clients at status.endpoints, and remove spec.clientService.podNames"))
	// PodNamesWithheld is AliasNotSwitched for Pod names that would endanger the members. Their clients fail meanwhile.
	PodNamesWithheld = AliasNotSwitched.after(0).variant("the old Pod names do not resolve, because %s", NoAction)
)
