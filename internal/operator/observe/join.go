package observe

import (
	"cmp"
	"errors"
	"slices"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// assembleMembers combines the Pods, the PVCs and etcd's answers into members. Who is a member comes from etcd's list
// if that is known. Before the first quorum it comes from the bootstrap record (the latch). Otherwise it comes from the
// volumes that are not retired (or, with ephemeral storage, from the Pods).
func assembleMembers(c *state.Cluster, o podsAndVolumes, a etcdResponses) {
	c.Etcd = a.etcd
	o = assignObjectsToRecoveries(c, o)
	c.Retained = usableVolumesOfRemovedMembers(o.volumes)
	o = dropOtherClustersObjects(c, o)
	switch {
	case c.Latch == nil:
		// Without the bootstrap record (the latch ConfigMap), the member list could belong to another etcd cluster.
		c.Etcd.Listed = false
		addMembersWithData(c, o, newestBootstrapAttempts(o))
	case !c.Latch.Formed:
		addBootstrapMembers(c, a.list)
	case c.Etcd.Listed:
		addListedMembers(c, a.list)
	default:
		addMembersWithData(c, o, bootstrapAttempts{state.BaseToken(c.Latch.Token): c.Latch.Generation})
		c.Etcd.Unmanaged = votersAddedByHand(c, a.ownLists)
	}
	assignPodsAndVolumesToMembers(c, o)
	for i := range c.Members {
		m := &c.Members[i]
		m.Launched = c.Latch != nil && slices.Contains(c.Latch.Launched, m.ID)
		m.RaftVoters = a.raftVoters[m.ID]
		m.Avoided = slices.Contains(c.AvoidedSlots, m.Slot)
		if m.Pod == nil {
			continue
		}
		m.Probe = a.probes[m.Pod.UID]
		checkProbeIdentity(c, m)
	}
	slices.SortFunc(c.Members, func(a, b state.Member) int { return cmp.Compare(a.Slot, b.Slot) })
	slices.SortFunc(c.Leftovers.Foreign, func(a, b state.ForeignObject) int {
		return cmp.Compare(a.String(), b.String())
	})
}

// checkProbeIdentity drops or flags a response that came from the wrong member or cluster. When a node is gone, its
// Pod's address may have been reassigned to another Pod, of this cluster or of another one.
func checkProbeIdentity(c *state.Cluster, m *state.Member) {
	foreign := c.Etcd.ClusterID != 0 && m.Probe.ClusterID != c.Etcd.ClusterID
	switch certain := m.Pod.Ready && !m.Pod.Terminating; {
	case !m.Probe.Answered:
	case foreign && certain:
		c.Etcd.WrongClusterID = append(c.Etcd.WrongClusterID, m.Name)
	case foreign:
		m.Probe = state.Probe{Err: "a different cluster responds at its address"}
	case m.Probe.MemberID != m.ID && !certain:
		m.Probe = state.Probe{Err: "a different member responds at its address"}
	}
}

// addBootstrapMembers adds the members that the bootstrap starts. etcd's member list, when there is one, shows which
// have started.
func addBootstrapMembers(c *state.Cluster, list []etcd.Member) {
	for _, in := range records.LatchMembers(c.Object, *c.Latch) {
		m := state.Member{Slot: in.Slot, Name: metadata.MemberName(c.Object.Name, in.Slot), ID: in.MemberID}
		for _, l := range list {
			if l.ID == m.ID {
				m.Listed, m.Started, m.Learner = true, l.Started(), l.Learner
			}
		}
		c.Members = append(c.Members, m)
	}
}

// addListedMembers adds the members that etcd lists. It identifies them by peer URL, because any member can have any
// name.
func addListedMembers(c *state.Cluster, list []etcd.Member) {
	for _, l := range list {
		slot, ok := -1, false
		if len(l.PeerURLs) == 1 {
			slot, ok = metadata.ParsePeerURL(c.Object, l.PeerURLs[0])
		}
		if !ok {
			unmanaged := state.UnmanagedMember{ID: l.ID, PeerURLs: l.PeerURLs, Learner: l.Learner}
			c.Etcd.Unmanaged = append(c.Etcd.Unmanaged, unmanaged)
			continue
		}
		c.Members = append(c.Members, state.Member{
			Slot: slot, Name: metadata.MemberName(c.Object.Name, slot), ID: l.ID,
			Listed: true, PeerURL: l.PeerURLs[0], Learner: l.Learner, Started: l.Started(),
		})
	}
}

// bootstrapAttempts maps the token that all bootstrap attempts of one cluster share (state.BaseToken) to the number of
// the current attempt.
type bootstrapAttempts map[string]int64

// addMembersWithData adds the members of these bootstrap attempts whose PVC or ephemeral Pod exists, except those that
// are recorded as removed (retired).
func addMembersWithData(c *state.Cluster, o podsAndVolumes, counts bootstrapAttempts) {
	seen := map[uint64]bool{}
	add := func(slot int, id uint64, token string, generation int64) {
		if !seen[id] && counts[state.BaseToken(token)] == generation {
			seen[id] = true
			c.Members = append(c.Members, state.Member{Slot: slot, Name: metadata.MemberName(c.Object.Name, slot), ID: id})
		}
	}
	for _, v := range o.volumes {
		if !v.Retired {
			add(v.Slot, v.MemberID, v.Token, v.Generation)
		}
	}
	for _, p := range o.pods {
		if p.Volume == "" {
			add(p.Slot, p.MemberID, p.Token, p.Generation)
		}
	}
}

// newestBootstrapAttempts returns the newest bootstrap attempt of each cluster that has left PVCs or Pods. Attempts of
// different clusters are not compared: a later attempt may be left over from an abandoned recovery, and only an
// administrator can decide.
func newestBootstrapAttempts(o podsAndVolumes) bootstrapAttempts {
	newest := bootstrapAttempts{}
	see := func(token string, generation int64) {
		newest[state.BaseToken(token)] = max(newest[state.BaseToken(token)], generation)
	}
	for _, v := range o.volumes {
		if !v.Retired {
			see(v.Token, v.Generation)
		}
	}
	for _, p := range o.pods {
		if p.Volume == "" {
			see(p.Token, p.Generation)
		}
	}
	return newest
}

// dropOtherClustersObjects leaves out restored or copied objects of another cluster of the same name. Their members are
// not in this cluster's list. They are reported, and left alone.
func dropOtherClustersObjects(c *state.Cluster, o podsAndVolumes) podsAndVolumes {
	if c.Latch == nil {
		return o
	}
	var own podsAndVolumes
	for _, v := range o.volumes {
		switch {
		case state.BaseToken(v.Token) == state.BaseToken(c.Latch.Token):
			own.volumes = append(own.volumes, v)
		case !v.Retired:
			addForeignObject(c, "PersistentVolumeClaim", v.Name, errOtherPVC)
		}
	}
	for _, p := range o.pods {
		if state.BaseToken(p.Token) == state.BaseToken(c.Latch.Token) {
			own.pods = append(own.pods, p)
		} else {
			addForeignObject(c, "Pod", p.Name, errOtherPod)
		}
	}
	return own
}

// Problems with objects that came from a restore or a copy.
var (
	errOtherPVC = errors.New("it holds data from another cluster with this name, such as a restored one, and " +
		"is left alone; remove its label " + metadata.LabelCluster + " to set the data aside")
	errOtherPod = errors.New("it belongs to another cluster with this name and is left alone; if you still need its " +
		"data, back it up before you delete the Pod")
)

// assignPodsAndVolumesToMembers gives every Pod and volume to the member whose ID and slot it records. The others
// are leftovers.
func assignPodsAndVolumesToMembers(c *state.Cluster, o podsAndVolumes) {
	for _, v := range o.volumes {
		if m := c.MemberByID(v.MemberID); m != nil && m.Slot == v.Slot {
			m.Volume = &v
		} else if !isListedAtOtherPeerURL(c, v.MemberID) {
			c.Leftovers.Volumes = append(c.Leftovers.Volumes, v)
		}
	}
	for _, p := range o.pods {
		if m := c.MemberByID(p.MemberID); m != nil && m.Slot == p.Slot {
			m.Pod = &p
		} else if !isListedAtOtherPeerURL(c, p.MemberID) {
			c.Leftovers.Pods = append(c.Leftovers.Pods, p)
		}
	}
}

// isListedAtOtherPeerURL reports whether etcd lists the ID at a peer URL other than the URL that its Pod or PVC
// implies, because someone changed the URL. Its Pod and volume are not leftovers.
func isListedAtOtherPeerURL(c *state.Cluster, id uint64) bool {
	elsewhere := func(f state.UnmanagedMember) bool { return f.ID == id }
	return c.MemberByID(id) != nil || slices.ContainsFunc(c.Etcd.Unmanaged, elsewhere)
}
