package sim

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// operatorImage is the image of the Pods that inspect volumes and salvage data.
const operatorImage = "quorate.example/quorate:v1"

// helperTime is how long they take.
const helperTime = 3 * time.Second

func isHelper(pod *corev1.Pod) bool {
	component := pod.Labels[metadata.ComponentLabel]
	return component == metadata.ComponentInspection || component == metadata.ComponentSalvage || isHolder(pod) ||
		isPlaceholder(pod)
}

// pvcsOf returns the names of all PVCs that the Pod mounts.
func pvcsOf(pod *corev1.Pod) []string {
	var names []string
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			names = append(names, v.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}

// provisionOthers provisions the volumes of a Pod's other PVCs next to the first one's.
func (k *kube) provisionOthers(pod *corev1.Pod, node string) {
	for _, name := range pvcsOf(pod)[min(1, len(pvcsOf(pod))):] {
		pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, name)
		if exists && pvc.Spec.VolumeName == "" {
			k.provision(pvc, node)
		}
	}
}

// runHelper is what a kubelet does with a Pod that inspects or salvages a volume: it exits with a report.
func (k *kube) runHelper(pod *corev1.Pod) {
	switch {
	case isHolder(pod), isPlaceholder(pod):
		k.runHolder(pod)
		return
	case isCopier(pod):
		k.runCopier(pod)
		return
	case pod.DeletionTimestamp != nil:
		k.world.store.drop(refOf(pod))
		return
	case k.rejects(pod):
		return
	case k.retriesRestore(pod):
	case len(pod.Status.ContainerStatuses) > 0, k.world.now.Sub(pod.CreationTimestamp.Time) < helperTime:
		return
	}
	disks := make([]*disk, 0, 2)
	for _, name := range pvcsOf(pod) {
		pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, name)
		if !exists || !k.usable(pvc.Spec.VolumeName) {
			return
		}
		disks = append(disks, k.disks[pvc.Spec.VolumeName])
	}
	if k.readsArchiveForRecovery(pod, disks) {
		return
	}
	if isRestorer(pod) {
		k.restore(pod, disks[0])
		return
	}
	var report any = k.world.withDescent(inspect(disks[0]))
	if pod.Labels[metadata.ComponentLabel] == metadata.ComponentSalvage {
		if why := otherLog(pod, disks[0]); why != "" {
			k.endHelper(pod, corev1.PodRunning, corev1.ContainerStateTerminated{ExitCode: podresult.ExitRefused, Message: why})
			return
		}
		report = k.salvage(pod, disks[0], disks[1])
	}
	message, err := json.Marshal(report)
	must(err)
	k.endHelper(pod, corev1.PodSucceeded, corev1.ContainerStateTerminated{Message: string(message)})
}

// endHelper reports how the Pod's container exited. A container that failed fails again on every restart.
func (k *kube) endHelper(pod *corev1.Pod, phase corev1.PodPhase, how corev1.ContainerStateTerminated) {
	k.world.log("Pod %s exits: %s", pod.Name, how.Message)
	how.FinishedAt = metav1.NewTime(k.world.now)
	pod.Status.Phase = phase
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: pod.Spec.Containers[0].Name, State: corev1.ContainerState{Terminated: &how},
	}}
	k.world.store.put(pod)
}

// otherLog says why salvage-data leaves the disk alone: the consent is for another log.
func otherLog(pod *corev1.Pod, d *disk) string {
	if d.flaw == failsSalvage {
		return "the database cannot be copied"
	}
	r, _ := d.dir.Inspect()
	ends := fmt.Sprintf("term %d, index %d", r.LastTerm, r.LastIndex)
	agreed := fmt.Sprintf("term %s, index %s", option(pod, "--last-term="), option(pod, "--last-index="))
	if ends != agreed {
		return "the log ends with " + ends + "; agreed was to " + agreed
	}
	return ""
}

// inspect returns what inspect-data would report.
func inspect(d *disk) podresult.DataReport {
	if d.damaged {
		return podresult.DataReport{Problem: "the write-ahead log cannot be read"}
	}
	r, found := d.dir.Inspect()
	if !found {
		return podresult.DataReport{Empty: true}
	}
	return d.flaw.apply(d, podresult.DataReport{
		ClusterID: r.ClusterID, MemberID: r.MemberID, Term: r.Term, Commit: r.Commit, LastTerm: r.LastTerm,
		LastIndex: r.LastIndex, Voters: r.Voters, Names: r.Names, Size: r.InUse,
	})
}

func readable(d *disk) bool { return inspect(d).IsUsable() }

// salvage is what salvage-data would do. No member of the lost cluster may run meanwhile.
func (k *kube) salvage(pod *corev1.Pod, from, into *disk) podresult.SeedReport {
	k.world.checkSalvage(pod, from, into)
	k.world.etcd.Salvage(from.dir, into.dir, option(pod, "--new-name="), option(pod, "--new-peer-url="),
		option(pod, "--new-token="))
	k.world.recordDescent(into, true)
	return podresult.SeedReport{
		QuorumLossID: option(pod, "--quorum-loss-id="), Digest: podresult.DataDigest{Hash: "the same"},
	}
}

// option returns an option of a helper's command.
func option(pod *corev1.Pod, flag string) string {
	command := pod.Spec.Containers[0].Command
	at := slices.IndexFunc(command, func(arg string) bool { return strings.HasPrefix(arg, flag) })
	if at < 0 {
		return ""
	}
	return strings.TrimPrefix(command[at], flag)
}
