package sim

// action is something that happens. Names are sentences, so that a schedule reads as a story. Stored schedules use them.
type action struct {
	name string
	// weight is how likely the generator draws it, relative to the other actions of the schedule's themes.
	weight int
	needs  condition
	do     func(*draws)
}

// condition is a set of things that must hold for an action to apply.
type condition uint

const (
	// noCluster marks the actions that set up a schedule. All others need a cluster.
	noCluster condition = 1 << iota
	durable
	withTLS
	withoutTLS
	takingOver
	notTakingOver
	noRestores
	withTenants
	secondOperator
	sameUsers
	sameVersion
	sameCertificates
	inZones

	always condition = 0
)

// prevents returns why the action cannot apply now, or "". This is the one place that says which faults do not mix.
func (w *world) prevents(a action) string {
	switch exists, setup := w.cluster() != nil, a.needs&noCluster != 0; {
	case exists && setup:
		return "the cluster exists already"
	case setup:
		return ""
	case !exists:
		return "there is no cluster yet"
	}
	for _, c := range []struct {
		condition
		holds     bool
		otherwise string
	}{
		{durable, !w.ephemeral(), "it needs volumes, or takes more than a cluster in its Pods can survive"},
		{withTLS, w.speaksTLS(), "the cluster has no certificates"},
		{withoutTLS, !w.speaksTLS(), "the cluster uses TLS already"},
		{takingOver, w.takingOver(), "no takeover is under way"},
		{notTakingOver, !w.takingOver(), "the API forbids it during a takeover, or it discards the data that was taken over"},
		{noRestores, w.restores.last == nil, "the model follows restores only while their volumes and their manifest stay"},
		{inZones, w.kube.pool.zones != "", "the nodes have no zones"},
		{withTenants, w.tenants != nil, "there are no tenants"},
		{secondOperator, w.hasSecondOperator(), "the controllers for users rely on leader election, so only one operator runs"},
		{sameUsers, w.tenants == nil, "the model does not carry etcd's users into a recovered or recreated cluster"},
		{sameVersion, w.tenants == nil, "the tenants' invariants know only the release that the cluster was created with"},
		{sameCertificates, w.tenants == nil, "applications must never lose access, which a lost or expired CA takes away"},
	} {
		if a.needs&c.condition != 0 && !c.holds {
			return c.otherwise
		}
	}
	return ""
}

func (w *world) ephemeral() bool { return w.cluster().Spec.Storage.Ephemeral != nil }

func (w *world) takingOver() bool { return w.takeover != nil && !w.takeover.over }

func (w *world) hasSecondOperator() bool { return w.tenants == nil }

// atRest makes an action of a scenario that expects a certain outcome, and therefore needs a cluster without faults.
func atRest(w *world, scenario func(*draws, *world)) func(*draws) {
	return func(r *draws) {
		if w.converge() {
			scenario(r, w)
		}
	}
}
