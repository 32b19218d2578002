package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// runProgram runs the backup program for one round. An archiver does its work in query.
func (w *world) runProgram(pod *corev1.Pod) corev1.PodStatus {
	end := &corev1.ContainerStateTerminated{StartedAt: metav1.NewTime(w.now), FinishedAt: metav1.NewTime(w.now)}
	if was := pod.Status.ContainerStatuses; len(was) > 0 && was[0].State.Running != nil {
		end.StartedAt = was[0].State.Running.StartedAt
	}
	container := corev1.ContainerStatus{Name: jobs.ArchiveContainer}
	status := corev1.PodStatus{Phase: corev1.PodFailed, PodIP: "192.0.2.1"}
	frozen := slices.ContainsFunc(pod.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Name == w.frozenJob })
	exits := pod.Name != archiverPod && !w.hangs && !frozen && (!w.slow || end.StartedAt.Time.Before(w.now))
	switch err := w.errorOf(pod); {
	case w.killed(pod):
		end.ExitCode, end.Reason = 137, "OOMKilled"
	case err != nil:
		end.ExitCode, end.Message = int32(max(1, archive.FaultOf(err))), "quorate-archive: "+err.Error()
	case exits:
		status.Phase, end.Message = corev1.PodSucceeded, w.finish(pod)
	case !w.hangs && argumentsOf(pod)["snapshot"] != "":
		w.openLineage(w.storageOf(pod))
	}
	switch {
	case exits:
		container.State.Terminated = end
	case w.killed(pod):
		status.Phase, container.LastTerminationState.Terminated = corev1.PodRunning, end
	default:
		status.Phase, container.State.Running = corev1.PodRunning, &corev1.ContainerStateRunning{StartedAt: end.StartedAt}
	}
	status.ContainerStatuses = []corev1.ContainerStatus{container}
	return status
}

// finish does what the Pod's arguments say, and returns its termination message.
func (w *world) finish(pod *corev1.Pod) string {
	switch arguments := argumentsOf(pod); {
	case arguments["snapshot"] != "":
		made, err := json.Marshal(w.takeSnapshot(w.storageOf(pod), arguments))
		w.must(err)
		return string(made)
	case arguments["keep"] != "" && len(w.storageOf(pod).copies) > 0:
		s := w.storageOf(pod)
		s.proofs = append(s.proofs, w.now)
		w.release(s, arguments)
		checked, err := json.Marshal(w.check(s, arguments))
		w.must(err)
		return string(checked)
	}
	return ""
}

func (w *world) takeSnapshot(s *storage, arguments map[string]string) report.Made {
	l, keys := w.openLineage(s), w.keyIDs(arguments["--identity"] != "")
	l.until, s.copies, s.proofs = w.now, append(s.copies, encryptedCopy{w.now, keys}), append(s.proofs, w.now)
	made := report.Made{
		Lineage: l.id, Revision: 7, Time: w.now, From: l.began, Etcd: "3.6.16", KeyIDs: keys, Locked: s.locked(w.withRetiredKeys(keys)),

		Space: w.space()}
	if id := arguments["--id"]; id != "" {
		s.named[id] = namedBackup{owner: arguments["--owner"], at: w.now, keys: keys}
		return made
	}
	made.Rivalry = &report.Rivalry{Cluster: l.cluster, Rivals: s.rivalsOf(l, arguments["--supersedes"])}
	w.release(s, arguments)
	made.Checked = w.check(s, arguments)
	return made
}

func (w *world) killed(pod *corev1.Pod) bool {
	limit := pod.Spec.Containers[0].Resources.Limits.Memory()
	return !limit.IsZero() && limit.Value() < w.needs
}

// errorOf is the error that the program in the Pod gets.
func (w *world) errorOf(pod *corev1.Pod) error {
	claim, secrets := pvc(""), pod.Spec.Containers[0].EnvFrom
	w.has(claim)
	switch {
	case len(secrets) > 0 && w.isRevoked(secrets[0].SecretRef.Name):
		return store.ErrCredentials
	case w.stopped && w.failure != nil && w.received > w.uploaded: // an archiver reports a failed upload first
		return w.failure
	case (w.etcdDown || w.stopped) && argumentsOf(pod)["keep"] == "": // that reads only the store
		return archive.ErrNoEtcd
	case w.used > claim.Spec.Resources.Requests.Storage().Value():
		return &store.Failure{Err: fmt.Errorf("write .unfinished-%d: %w", w.now.Unix(), syscall.ENOSPC)}
	case w.owner != 0 && w.owner != ptr.Deref(pod.Spec.SecurityContext.RunAsUser, 0):
		return &store.Failure{Err: syscall.EACCES}
	default:
		return w.failure
	}
}

// isRevoked reports whether the storage rejects the credentials in a Secret.
func (w *world) isRevoked(name string) bool {
	secret := &corev1.Secret{ObjectMeta: named(name)}
	return w.has(secret) && string(secret.Data["AWS_ACCESS_KEY_ID"]) == "revoked"
}

// query is the archiver's report.
func (w *world) query(context.Context, string, time.Time) (report.Report, error) {
	pod := &corev1.Pod{ObjectMeta: named(archiverPod)}
	if !w.has(pod) || w.hasBinaryEnvironment(pod) || w.isolated || w.killed(pod) {
		return report.Report{}, errors.New("query the archiver: no response")
	}
	var r report.Report
	if w.failure == nil {
		w.uploaded = max(w.uploaded, w.received)
	}
	r.Revision, r.Received = w.uploaded, w.received
	if err := w.errorOf(pod); err != nil {
		r.Problem, r.Fault, r.Blocked = err.Error(), archive.FaultOf(err), true
	} else if !w.hangs {
		w.storeLog(pod)
	}
	if r.Until = w.stored; !r.Until.IsZero() {
		w.survey(pod, &r)
	}
	return r, nil
}

// storeLog stores all writes so far. A lineage begins with a full copy.
func (w *world) storeLog(pod *corev1.Pod) {
	s, keys := w.storageOf(pod), w.keyIDs(argumentsOf(pod)["--identity"] != "")
	if w.stored.IsZero() || w.lineage.cluster != w.clusterID {
		w.lineage = w.openLineage(s)
	}
	if w.lineage.until.IsZero() {
		s.copies = append(s.copies, encryptedCopy{w.now, keys})
	}
	w.stored, w.lineage.until = w.now, w.now
}

// survey adds what the archiver finds in the storage. It then replaces a copy that its keys do not decrypt.
func (w *world) survey(pod *corev1.Pod, r *report.Report) {
	arguments, s := argumentsOf(pod), w.storageOf(pod)
	w.rivals = slices.DeleteFunc(w.rivals, func(rival report.Rival) bool {
		return !rival.Active && arguments["--supersedes"] == rival.Lineage
	})
	keys := w.keyIDs(arguments["--identity"] != "")
	r.Space = w.space()
	r.Lineage, r.From, r.Locked = w.lineage.id, w.lineage.began, s.locked(w.withRetiredKeys(keys))
	if r.NeedsKey() && r.Problem == "" {
		s.copies = append(s.copies, encryptedCopy{w.now, keys})
	}
	r.Rivalry = &report.Rivalry{Cluster: w.lineage.cluster, Rivals: w.rivals, StartedEmpty: w.startedEmpty}
	if n := len(s.proofs); n > 0 {
		r.Proof = &report.Proof{Revision: 7, Etcd: "3.6.16", At: s.proofs[n-1]}
	}
}
