package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// deleting leaves a cluster alone that is being deleted: owner references do the rest, with or without the operator. So
// does the deletion of its namespace, in which nothing can be created anymore.
func deleting(w *planner) {
	if w.c.NamespaceDeleting {
		w.report(reasons.Wait(v1alpha1.ReasonDeleting, "the namespace is being deleted, along with the cluster and its data").
			Blocking(everything))
		w.end()
		return
	}
	if w.c.Object.DeletionTimestamp.IsZero() {
		return
	}
	w.releaseData()
	w.report(reasons.Wait(v1alpha1.ReasonDeleting,
		"the cluster is being deleted; Kubernetes garbage-collects the objects that it owns").Blocking(everything))
	w.end()
}

// paused leaves a paused cluster alone, apart from finishDrains.
func paused(w *planner) {
	if !ptr.Deref(w.c.Object.Spec.Paused, false) {
		return
	}
	w.releaseData()
	p := reasons.Wait(v1alpha1.ReasonPaused, "spec.paused is set: the operator changes nothing until it is removed")
	if d := w.c.PDB; d != nil && w.c.Etcd.Listed && d.MinAvailable > protectedMajority(w.c.VoterCount()) {
		p.Next = "A member was being changed, so the PodDisruptionBudget blocks node drains during the pause"
	}
	if out := w.c.MembersWith(outOfServices); len(out) > 0 {
		p.Message += ". The Services still leave out " + namesOf(out)
	}
	w.report(p.Blocking(everything))
	w.end()
}

// strayVolumes keeps an ephemeral cluster away from the volumes of a predecessor of the same name: they were promised
// to be kept, and an owner reference to this object would end that.
func strayVolumes(w *planner) {
	c := w.c
	if !c.Ephemeral() {
		return
	}
	names := volumeNames(c)
	if len(names) == 0 {
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonInvalidSpec,
		"PVCs from an earlier cluster with this name exist: "+abbreviate(names)).
		Do(reasons.RecreateWithVolumes.With(unlabel, metadata.LatchName(c.Object.Name))).Blocking(everything))
	w.end()
}

// ownership waits for objects with the cluster's names that belong to something else, usually a predecessor that is
// being garbage-collected. They are never used.
func ownership(w *planner) {
	if len(w.c.Leftovers.Foreign) == 0 {
		return
	}
	var others, damaged []string
	for _, o := range w.c.Leftovers.Foreign {
		if o.Problem == "" {
			others = append(others, o.String())
		} else {
			damaged = append(damaged, o.String())
		}
	}
	if len(others) > 0 {
		w.report(reasons.Wait(v1alpha1.ReasonOwnershipConflict,
			"objects with names that this cluster needs have a different owner: "+abbreviate(others)).Do(reasons.AwaitDeletion))
	}
	if len(damaged) > 0 {
		w.report(reasons.Wait(v1alpha1.ReasonOwnershipConflict, "the operator cannot read "+abbreviate(damaged)).
			Do(reasons.CorrectWithoutDeleting.With(anotherLatch(w.c))))
	}
	if !w.c.Formed() {
		w.end()
	}
}

// invalidSpec rejects what the schema cannot check. Running members keep running, and those that lose their Pods get
// new ones. Nothing else is done to members while the error affects what they are created from, except for urgent
// work, which uses the proven template.
func invalidSpec(w *planner) {
	faults, forbidden := member.Validate(w.c.Object, w.c.Version()), class(0)
	if len(faults) > 0 && (!rolloutHeld(w.c) || !specValid(member.AsProven(w.c))) {
		forbidden = membership | creation
	}
	faults = append(faults, member.ValidateBeside(w.c.Object)...)
	if len(faults) == 0 {
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonInvalidSpec, "the spec is invalid: "+strings.Join(faults, "; ")).
		Blocking(forbidden))
	if w.c.Latch == nil {
		w.end()
	}
}

// tlsModeChanged refuses to go back to plain text. The API server rejects that edit, but not a recreated EtcdCluster.
func tlsModeChanged(w *planner) {
	if metadata.SpeaksTLS(w.c.Object) || !usesTLS(w.c) {
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonInvalidSpec,
		"tls.mode cannot be Disabled because this cluster already uses TLS, and its members cannot go back to plain text").
		Do(reasons.ChangeTLSMode).Blocking(everything))
	w.end()
}

// operationInFlight leaves the cluster unchanged while a member is defragmented or the history is compacted. A member
// may not respond for minutes, and is still needed. Members that are down are still restarted.
func operationInFlight(w *planner) {
	const nothing = membership | cleanup | caRotation
	for _, m := range w.c.Members {
		if m.Defragmentation.Running {
			w.report(reasons.Wait(v1alpha1.ReasonDefragmenting, m.Name+" is being defragmented: other changes are on hold").
				Of(m.Name).Blocking(nothing))
		}
	}
	if w.c.Etcd.Compaction.Running {
		w.report(reasons.Wait(v1alpha1.ReasonAlarm, "etcd's history is being compacted: other changes are on hold").
			Blocking(nothing))
	}
}

// wrongClusterID stops everything if a member reports a different cluster ID: an address leads to the wrong place, or
// the data was swapped.
func wrongClusterID(w *planner) {
	if len(w.c.Etcd.WrongClusterID) == 0 || !w.c.Formed() {
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonWrongClusterID, fmt.Sprintf("the data of %s seems to belong to another "+
		"cluster: its cluster ID is not %x", abbreviate(w.c.Etcd.WrongClusterID), w.c.Latch.ClusterID)).
		Do(reasons.RestoreOriginalData).Blocking(everything))
	w.end()
}

// unmanagedMember leaves the membership alone while it is being changed by hand. A member with an unknown peer URL may
// be one of the cluster's own whose URL was changed. Nothing is removed or deleted until an administrator resolves it.
func unmanagedMember(w *planner) {
	if len(w.c.Etcd.Unmanaged) == 0 {
		return
	}
	var list []string
	for _, f := range w.c.Etcd.Unmanaged {
		list = append(list, f.String())
	}
	if !w.c.Etcd.Listed && !w.c.Etcd.Serving {
		// The subject lets a later observation know them, when no member answers any more.
		w.report(reasons.Wait(v1alpha1.ReasonUnmanagedMember, "voters that were added by hand count toward the quorum, "+
			"which etcd has lost: "+abbreviate(list)).About(strings.Join(list, "; ")).Do(outvotedAdvice(w.c)).Brief().
			Blocking(membership | cleanup))
		return
	}
	w.report(reasons.Wait(v1alpha1.ReasonUnmanagedMember,
		"etcd lists members whose peer URLs do not belong to this cluster: "+abbreviate(list)).
		Do(reasons.RevertManualMembership).Blocking(membership | cleanup))
}

// authRequired reports that etcd's authentication was enabled without giving the operator access. The members serve,
// and may even report their status, but the operator could not finish any change that it began.
func authRequired(w *planner) {
	refused := func(m state.Member) bool { return m.Probe.Forbidden }
	if !w.c.Etcd.Forbidden && !slices.ContainsFunc(w.c.Members, refused) {
		return
	}
	do := reasons.DisableAuthentication
	if t := w.c.TLS; w.c.AllHaveCertificates() {
		do = reasons.GiveOperatorCertificate
		if name := t.Certificates[state.OperatorCertificate].CommonName; name != "" {
			do = reasons.GrantRootRole.With(name)
		}
	}
	w.report(reasons.Wait(v1alpha1.ReasonAuthRequired,
		"etcd's authentication locks the operator out, so it cannot repair the cluster").Do(do).
		Blocking(membership | cleanup | caRotation | leadership))
}

// noMajority forbids every change of the membership while no majority is proven. Members that do not run are started
// again by a later rule: with a majority of the volumes, raft loses nothing.
func noMajority(w *planner) {
	if w.c.Etcd.Serving && w.c.Etcd.Listed && project(w.c, quorum.None, 0).Allowed {
		return
	}
	var p reasons.Problem
	switch starting, first := FirstStart(w.c); {
	case len(w.c.Members) == 0 && len(w.c.Leftovers.Foreign) > 0:
		p = reasons.Wait(v1alpha1.ReasonQuorumLost, "no member has a usable Pod or PVC").Blocking(everything)
	case len(w.c.Members) == 0:
		// The rule about lost data says how to start empty.
		p = reasons.Wait(v1alpha1.ReasonQuorumLost, "no members or PVCs remain")
	case starting != "":
		p = reasons.Wait(starting, first)
	case w.c.Etcd.Serving && !w.c.Etcd.Listed:
		p = reasons.Wait(v1alpha1.ReasonObservationFailed, "the operator cannot read etcd's member list, so it is making "+
			"no changes: "+state.Truncate(w.c.Etcd.Err, maxHeard))
	case w.c.Etcd.Serving && w.c.DataDiffers():
		w.hold(membership | cleanup) // the alarm says what helps, which is not what helps an unhealthy member
		return
	case w.c.Etcd.Serving:
		p = reasons.Wait(v1alpha1.ReasonMemberUnhealthy,
			"etcd is serving, but too few voters are healthy for a change: "+w.c.UnhealthyVoters())
	default:
		p = reasons.Wait(v1alpha1.ReasonQuorumLost, "the cluster has no quorum: "+cmp.Or(w.c.UnhealthyVoters(),
			"etcd is not responding"))
	}
	w.report(p.Blocking(membership | cleanup))
}

// volumeNames are the PVCs that carry the cluster's name and are not retired.
func volumeNames(c *state.Cluster) []string {
	var names []string
	for _, m := range c.Members {
		if m.Volume != nil {
			names = append(names, m.Volume.Name)
		}
	}
	for _, v := range unretired(c.Leftovers.Volumes) {
		names = append(names, v.Name)
	}
	return names
}
