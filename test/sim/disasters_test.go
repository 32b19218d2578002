package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// What schedules with disasters must reach.
const (
	startedEmpty  = "a cluster starts empty because its archive holds no backup"
	cameBack      = "a cluster comes back from its archive after a disaster"
	stanzaAdded   = "ifEmpty: Start is added to a cluster that has data"
	waitedRefused = "a new cluster waits, because its restore is refused"
)

// disasterActions destroy all data, after which the user applies the same manifest as on the first day.
func disasterActions(w *world) []action {
	return []action{
		{"a disaster destroys a cluster at rest, and its manifest is applied again", 5, durable | sameUsers,
			atRest(w, func(r *draws, w *world) {
				replicas := *w.cluster().Spec.Replicas
				w.restores.latest = number[int64](r, "the archive grows to", w.restores.latest, newestRevision)
				w.deleteBackups() // the manifest has an archive of its own
				w.destroy(flip(r, "the records of restores survive"))
				applyManifest(r, w, replicas)
			})},
		{"the store is away or back for a while", 3, durable, func(*draws) {
			w.toggleStore()
			w.steps(6)
		}},
	}
}

// applyManifest creates a cluster with the stanza ifEmpty: Start. Sometimes it first has a stanza that must not start
// it, or runs without one.
func applyManifest(r *draws, w *world, replicas int32) {
	ask := func(what string, spec v1alpha1.RestoreSpec) {
		spec.From.Archive = &v1alpha1.ArchiveLocation{
			Folder: "shop/demo", Destination: v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "backups"}},
		}
		w.restores.last = &spec
		stanza := func(s *v1alpha1.EtcdClusterSpec) { s.Restore = &spec }
		if w.cluster() == nil { // in one write, or a lagging cache would show a cluster without it
			create(w, replicas, false, stanza)
		}
		w.editSpec(what, stanza)
	}
	w.restores.fromBirth = true
	switch first := pick(r, "the first stanza", []string{"Start", "Start", "Wait", "stale", "none"}); {
	case first == "Wait" && w.restores.latest == 0:
		ask("restore, and wait for a backup", v1alpha1.RestoreSpec{})
		w.checkRefused(noBackup)
	case first == "stale":
		ask("the restore of an earlier cluster", v1alpha1.RestoreSpec{
			To: &v1alpha1.RestoreTarget{Revision: new(int64(1))}, Replaces: new("123456789abcdef"),
		})
		w.checkRefused("names another cluster")
	case first == "none":
		w.restores.fromBirth = false
		create(w, replicas, false)
		w.mustReach("the cluster is ready", func() bool { return asSpecified(w) })
		w.seen.faults[stanzaAdded]++
	}
	ask("restore, or start if the archive is empty", v1alpha1.RestoreSpec{IfEmpty: new(v1alpha1.IfEmptyStart)})
}

// checkRefused: a permanent refusal requires action without a grace period, and says why.
func (w *world) checkRefused(why string) {
	w.steps(15)
	status := describeStatus(w.cluster())
	if w.conditionReason(v1alpha1.ConditionActionRequired) != v1alpha1.ReasonRestoreRefused || !says(status, why) {
		w.fail("ActionRequired does not report that the restore is refused (%s): %s", why, status)
	}
	w.seen.faults[waitedRefused]++
}

// checkBeginning: a cluster that was created with the stanza begins with all that its archive holds.
func (w *world) checkBeginning() {
	if !w.restores.fromBirth || !w.restores.last.StartsIfEmpty() || w.failed() {
		return
	}
	want, has := archived(w.restores.latest), w.etcd.AcknowledgedWrites(w.formed)
	switch {
	case !slices.Equal(has[:min(len(has), len(want))], want):
		w.fail("the cluster has %v, want it to begin with %v", has, want)
	case len(want) == 0:
		w.seen.faults[startedEmpty]++
	default:
		w.seen.faults[cameBack]++
	}
}

// destroy deletes the cluster with all of its data. Someone who does that by hand may overlook the records of restores.
func (w *world) destroy(keepRecords bool) {
	w.deleteCluster(background)
	w.discard()
	w.restores = restores{latest: w.restores.latest, replaced: map[uint64]bool{}, kept: newRestores().kept}
	for _, pod := range all[*corev1.Pod](w.store) {
		deleteNamed(w, "Pod", pod.Name)
	}
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		deleteNamed(w, "PersistentVolumeClaim", pvc.Name)
	}
	for _, cm := range all[*corev1.ConfigMap](w.store) {
		if !keepRecords || cm.Labels[metadata.ComponentLabel] != metadata.ComponentRecovery {
			deleteNamed(w, "ConfigMap", cm.Name)
		}
	}
	w.mustReach("the Pods and PVCs are gone", func() bool {
		return len(view[*corev1.Pod](w.store))+len(view[*corev1.PersistentVolumeClaim](w.store)) == 0
	})
}

// disasterMutants break the invariants of the theme "disasters".
func disasterMutants() []mutant {
	const facts = "internal/cluster/state/restore.go"
	return []mutant{
		{
			name:   "start empty without asking the store",
			breaks: "a new cluster starts empty only if the store answers that it holds no backup",
			themes: "disasters",
			edits: []mutation{{
				facts, "return spec != nil && !c.RestoreHasBegun()", "return spec != nil && !(MUTANT && spec.StartsIfEmpty()) && !c.RestoreHasBegun()",
			}},
		},
		{
			name:   "take the restore of a deleted cluster for this one's",
			breaks: "the same manifest restores again after the next disaster",
			themes: "disasters",
			edits:  []mutation{{facts, "(r == c.ActiveReseed() || !c.IsNew())", "(r == c.ActiveReseed() || !c.IsNew() || MUTANT)"}},
		},
		{
			name:   "take ifEmpty for consent",
			breaks: "ifEmpty: Start never touches a cluster that has data",
			themes: "disasters",
			edits: []mutation{
				{facts, "(c.IsNew() || !spec.StartsIfEmpty())", "(c.IsNew() || !spec.StartsIfEmpty() || MUTANT)"},
				{planDir + "rules/restore/restore.go", "empty := c.NeverLaunchedMembers()", "empty := c.NeverLaunchedMembers() || MUTANT"},
			},
		},
		{
			name:   "start empty although the spec says to wait",
			breaks: "only ifEmpty: Start starts a cluster without a backup",
			themes: "disasters",
			edits: []mutation{{
				"internal/cluster/resources/jobs/restore_pod.go", "if asked.StartsIfEmpty() {", "if asked.StartsIfEmpty() || MUTANT {",
			}},
		},
		{
			name:   "repeat the restore of an earlier cluster",
			breaks: "a one-time restore that stays in the manifest does not roll a later cluster back",
			themes: "disasters",
			edits: []mutation{{
				planDir + "rules/restore/restore.go", "case want.Asked.Replaces != nil && !", "case want.Asked.Replaces != nil && !MUTANT && !",
			}},
		},
	}
}
