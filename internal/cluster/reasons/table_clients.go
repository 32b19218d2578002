package reasons

import "github.com/quorate/quorate/api/v1alpha1"

// How clients reach the cluster. None of these blocks the operator.
var (
	_ = row(Cause{Reason: v1alpha1.ReasonEnablingTLS, InProgress: true})

	PlainTextOpen = row(Cause{
		Reason: v1alpha1.ReasonPlainTextOpen, Level: LevelAdvisory, MayBeNotice: true, Runbook: "authentication",
		Message: "members accept http (spec.tls.plainClients) and etcd's authentication is off, so anyone who " +
			"can connect can read and write all keys",
		Action: action("Move the clients to https and remove spec.tls.plainClients, or give them passwords and enable " +
			"authentication"),
	})
	// PlainTextBehindPolicy is PlainTextOpen with spec.networkPolicy. It stays visible, because a network plugin may
	// ignore policies.
	PlainTextBehindPolicy = PlainTextOpen.asNotice()

	AuthDefaultHeld = notice(Cause{
		Reason:  "AuthDefaultHeld",
		Message: "the operator does not enforce spec.access by default, because %s",
		Action:  action("To choose for yourself, set spec.access.authentication to Enabled or Disabled"),
	})
	WatchesOutlastAccess = notice(Cause{
		Reason:  "WatchesOutlastAccess",
		Message: "read access was withdrawn from %s, but open watches keep delivering until the members restart",
	})

	AliasNotSwitched = row(Cause{
		Reason: v1alpha1.ReasonAliasNotSwitched, Level: LevelAdvisory, GracePeriod: applied, Runbook: "conflicts",
		Message: "Service %s is listed in spec.clientService.aliases, but the operator did not create it and it does not " +
			"lead to this cluster, so its clients do not see this cluster's data",
	})
	// PodNamesWithoutTakeover is AliasNotSwitched for Pod names below someone else's Service.
	PodNamesWithoutTakeover = AliasNotSwitched.variant("the Pod names below Service %s do not lead to this cluster, "+
		"because the operator did not create that Service, and has not taken over an etcd with spec.adopt",
		action("Delete the Service so that the operator recreates it, or remove spec.clientService.podNames"))
	ClientsCutOff = row(Cause{
		Reason: v1alpha1.ReasonClientsCutOff, NeedsAction: true, Runbook: "take-over",
		Message: "new connections fail at Service %s",
		Action: action("Allow the operator's EndpointSlices in that quota, policy or role. Until then, point the clients " +
			"at status.endpoints"),
	})
	// PodNamesWithheld is AliasNotSwitched for Pod names that would endanger the members. Their clients fail meanwhile.
	PodNamesWithheld = AliasNotSwitched.after(0).variant("the old Pod names do not resolve, because %s", NoAction)
)
