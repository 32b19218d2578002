package sim

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/etcdmodel"
)

// restores tracks the restores that the user requested, and their outcomes.
type restores struct {
	// last is the latest spec.restore, even if it was withdrawn.
	last *v1alpha1.RestoreSpec
	// done are the restores whose cluster has replaced another.
	done []*v1alpha1.RestoreSpec
	// fromBirth reports whether the EtcdCluster has had a spec.restore ever since it was created.
	fromBirth bool
	// replaced are the members of replaced clusters, by their IDs, and kept are the names of their PVCs.
	replaced map[uint64]bool
	kept     map[types.UID]string
	// storeAway reports whether the archive's store fails every request.
	storeAway bool
	// hadData reports whether the operator has ever recorded that a restore has its data.
	hadData bool
	// latest is the revision that a restore without a target gets; 0 while the archive holds no backup.
	latest int64
	// holeAfter is the last revision before a missing segment; 0 if none is missing.
	holeAfter int64
	// size is the size of the archived database, in bytes.
	size int64
	// minor is the etcd minor version that the archive records, if any.
	minor string
	// keepsMinor reports whether the restore must use that version, because the manifest names none.
	keepsMinor bool
}

func newRestores() restores {
	return restores{replaced: map[uint64]bool{}, kept: map[types.UID]string{}}
}

// newestRevision is the last one that the archive has. Each revision adds one value.
const newestRevision = 4

// archived are the values of a revision. No client of a schedule writes such values.
func archived(revision int64) []string {
	var values []string
	for n := range revision {
		values = append(values, fmt.Sprintf("archived-%d", n+1))
	}
	return values
}

// dataWith is a data directory with these values. It comes from an etcd of its own, which the world does not see.
func (w *world) dataWith(values []string, version string) *etcdmodel.DataDir {
	const name, url = "archived", "http://archived:2380"
	source, dir := etcdmodel.NewModel(etcdmodel.ModelOptions{Now: w.store.now}), &etcdmodel.DataDir{}
	source.Start(etcdmodel.ProcessConfig{
		PodUID: name, Name: name, PeerURL: url, InitialCluster: name + "=" + url, Version: version, DataDir: dir,
	})
	for range 5 { // it elects and publishes itself
		source.Tick()
	}
	for _, value := range values {
		must(source.Put(name, value))
	}
	return dir
}

func isRestorer(pod *corev1.Pod) bool {
	return isHelper(pod) && option(pod, "--folder=") != "" && option(pod, "--id=") != ""
}

func readsMinor(pod *corev1.Pod) bool {
	return slices.Contains(pod.Spec.Containers[0].Command, "--read-minor")
}

// hasRestored reports whether the Pod has written the data of a backup.
func hasRestored(pod *corev1.Pod) bool {
	if !isRestorer(pod) {
		return false
	}
	report := jobs.ParseSeedPod(pod).Report
	return report != nil && report.QuorumLossID != ""
}

// wanted is the revision that a restore has to bring.
func (r restores) wanted(spec *v1alpha1.RestoreSpec) int64 {
	if spec.To == nil {
		return r.latest
	}
	return *spec.To.Revision
}

// storeError is what restore-member exits with while the store is down.
const storeError = "list shop/demo: connection refused"

// noBackup is what restore-member refuses an empty archive with.
const noBackup = "the archive holds no backup"

// retriesRestore reports whether the kubelet restarts a restore that has failed, and that can succeed by now.
func (k *kube) retriesRestore(pod *corev1.Pod) bool {
	return isRestorer(pod) && pod.Status.Phase == corev1.PodRunning && !k.world.restores.storeAway &&
		!slices.Contains([]string{noBackup, segmentMissing}, jobs.ParseSeedPod(pod).Failure)
}

// restore is what restore-member would do.
func (k *kube) restore(pod *corev1.Pod, into *disk) {
	w := k.world
	revision, err := strconv.ParseInt(cmp.Or(option(pod, "--revision="), fmt.Sprint(w.restores.latest)), 10, 64)
	must(err)
	if w.restores.storeAway {
		w.seen.faults[restoreFails]++
		k.endHelper(pod, corev1.PodRunning, corev1.ContainerStateTerminated{ExitCode: 1, Message: storeError})
		return
	}
	if revision > newestRevision {
		w.seen.faults[restoreFails]++
		k.endHelper(pod, corev1.PodFailed, corev1.ContainerStateTerminated{ExitCode: 1, Message: "it cannot be read"})
		return
	}
	if revision == 0 && !slices.Contains(pod.Spec.Containers[0].Command, "--start-if-empty") {
		k.endHelper(pod, corev1.PodRunning,
			corev1.ContainerStateTerminated{ExitCode: podresult.ExitRefused, Message: noBackup})
		return
	}
	if last := w.restores.holeAfter; last > 0 && revision > last {
		k.refuseBeyond(pod, last)
		return
	}
	expected := option(pod, "--expect-minor=") // an empty archive has none
	if readsMinor(pod) || (expected != "" && expected != w.restores.minor && revision > 0) {
		message, err := json.Marshal(podresult.SeedReport{Minor: &w.restores.minor})
		must(err)
		k.endHelper(pod, corev1.PodSucceeded, corev1.ContainerStateTerminated{Message: string(message)})
		return
	}
	if k.exceedsQuota(pod, w.restores.size) {
		return
	}
	w.checkRestoreTarget(pod, into)
	w.checkRestoreKeepsMinor(pod)
	w.etcd.Salvage(w.dataWith(archived(revision), option(pod, "--etcd-version=")), into.dir,
		option(pod, "--new-name="), option(pod, "--new-peer-url="), option(pod, "--new-token="))
	w.recordDescent(into, false)
	w.discarded[into.dir.ClusterID()] = true // the copy may be deleted until the latch names its cluster
	message, err := json.Marshal(podresult.SeedReport{QuorumLossID: option(pod, "--id="), Empty: revision == 0})
	must(err)
	k.endHelper(pod, corev1.PodSucceeded, corev1.ContainerStateTerminated{Message: string(message)})
}

// What schedules with restores must reach.
const (
	restoreFails   = "a Pod cannot read the archive"
	restoredNew    = "a new cluster begins with restored data"
	restoredOver   = "restored data replaces a cluster"
	repairedFirst  = "a cluster is repaired while a restore waits for its data"
	takenBackEarly = "a restore is taken back before its data is there"
	takenBackLate  = "a restore is taken back when its data is there"
)
