package backups

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"syscall"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// between returns the part of the advice that the pattern's group matches.
func (w *world) between(pattern, text string) string {
	w.t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		w.t.Fatalf("the advice has no %s: %s", pattern, text)
	}
	return found[1]
}

// expand runs the command in the advice.
func (w *world) expand(text string) {
	w.t.Helper()
	patch := w.between(`kubectl -n shop patch pvc store -p '(.*)'`, text)
	w.must(w.Patch(w.t.Context(), pvc(""), client.RawPatch(types.MergePatchType, []byte(patch))))
}

func memory(limit string) v1alpha1.PodSpec {
	return v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
		Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)},
	}}
}

// rejecting is a policy that answers with the message for the Pods that violate it.
func rejecting(message string, violates func(*corev1.Pod) bool) func(*corev1.Pod) error {
	return func(pod *corev1.Pod) error {
		if !violates(pod) {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("pods"), pod.Name, errors.New(message))
	}
}

func TestArchiver_VolumeFull(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.used = 3 << 29
	if w.run(1); w.is(v1alpha1.ConditionArchiving) || !w.is(v1alpha1.ConditionActionRequired) {
		t.Errorf("a full volume is not reported at once: %+v", w.condition(v1alpha1.ConditionArchiving))
	}
	before, after := etcdArchive(), etcdArchive()
	w.has(before)
	if w.run(1); w.has(after) && after.ResourceVersion != before.ResourceVersion {
		t.Error("the status is written at every attempt")
	}
	follow(w, advice.Follows(t, reasons.ExpandBackupPVC), etcdArchive, w.expand)
}

func TestArchiver_VolumeNotWritable(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.owner = 1000
	follow(w, advice.Follows(t, reasons.MakeBackupVolumeWritable), etcdArchive, func(string) {
		w.between(`(PVC store is not writable for user 65532)`, w.condition(v1alpha1.ConditionActionRequired).Message)
		w.owner = 65532
	})
}

// Each cause gets its own action, and none of the others.
func TestArchiver_ActionBelongsToTheCause(t *testing.T) {
	t.Parallel()
	for proof, failure := range map[*advice.Proof]error{
		advice.Follows(t, reasons.CorrectStorageCredentials): store.ErrCredentials,
		advice.Follows(t, reasons.FixQuoted):                 fmt.Errorf("%w the request (the bucket is full)", store.ErrRefused),
		advice.Follows(t, reasons.MakeStorageReachable): &store.Failure{
			Err: &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED},
		},
		advice.Follows(t, reasons.AllowBackupPodToCluster): archive.ErrNoEtcd,
		advice.Follows(t, reasons.FreeNodeDisk):            syscall.ENOSPC,
		advice.Follows(t, reasons.FixQuoted): &store.Failure{
			Err: errors.New("there is no bucket backups"),
		},
	} {
		w := newWorld(t).archiving()
		w.failure = failure
		if w.run(1); w.is(v1alpha1.ConditionArchiving) {
			t.Errorf("Archiving is true despite the error %v", failure)
		}
		follow(w, proof, etcdArchive, func(string) { w.failure = nil })
	}
}

func TestArchiver_ClusterUnavailable(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.etcdDown = true
	follow(w, advice.Follows(t, reasons.ClusterUnavailable.Action), etcdArchive,
		func(string) { w.etcdDown = false })
}

func TestArchiver_NoCluster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.remove(cluster())
	follow(w, advice.Follows(t, reasons.NoCluster.Action), etcdArchive,
		func(string) { w.create(cluster()) })
}

func TestArchiver_OperatorCannotReachIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.isolated = true
	follow(w, advice.Follows(t, reasons.AllowArchiverPort), etcdArchive,
		func(string) { w.isolated = false })
}

func TestArchiver_DestinationHangs(t *testing.T) {
	t.Parallel()
	for _, w := range []*world{newWorld(t), newWorld(t).archiving()} {
		w.hangs = true
		follow(w, advice.Follows(t, reasons.BackupSlow.Action), etcdArchive, func(string) { w.hangs = false })
	}
}

func TestArchiver_StorageClassMissing(t *testing.T) {
	t.Parallel()
	for _, fix := range []func(*world){
		func(w *world) { w.create(&storagev1.StorageClass{Name: "nfs"}) },
		func(w *world) { w.remove(pvc("")); w.create(pvc("standard")) },
	} {
		w := newWorld(t)
		w.remove(pvc(""))
		w.create(pvc("nfs"))
		follow(w, advice.Follows(t, reasons.RecreateBackupPVC), etcdArchive, func(string) {
			w.between(`(PVC store .* StorageClass nfs)`, w.condition(v1alpha1.ConditionReady).Message)
			fix(w)
		})
	}
}

func TestArchiver_OutOfMemory(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.needs = 300 << 20
	w.setPodSpec(memory("256Mi"))
	follow(w, advice.Follows(t, reasons.RaiseHelperMemory), etcdArchive, func(text string) {
		edit(w, cluster(), func(c *v1alpha1.EtcdCluster) {
			c.Spec.HelperPods = &v1alpha1.HelperPods{Resources: memory(w.between(`to (\d+Mi) or more`, text)).Resources}
		})
	})
}

// The causes and actions of members apply.
func TestArchiver_DiagnosedLikeAMember(t *testing.T) {
	t.Parallel()
	for reason, tt := range map[string]struct{ cause, fix func(*world) }{
		"ObjectNotFound": {func(w *world) { w.remove(pvc("")) }, func(w *world) { w.create(pvc("standard")) }},
		"Unschedulable": {
			func(w *world) { w.setPodSpec(v1alpha1.PodSpec{NodeSelector: map[string]string{"pool": "typo"}}) },
			func(w *world) { w.setPodSpec(v1alpha1.PodSpec{}) },
		},
		"QuotaExceeded": {
			func(w *world) {
				w.policy = rejecting("exceeded quota: small, requested: pods=1, used: pods=3, limited: pods=3",
					func(*corev1.Pod) bool { return true })
			},
			func(w *world) { w.policy = nil },
		},
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			tt.cause(w)
			w.run(12)
			if got := w.condition(v1alpha1.ConditionActionRequired); got.Reason != reason ||
				w.condition(v1alpha1.ConditionReady).Reason != v1alpha1.ReasonArchiverNotRunning {
				t.Fatalf("ActionRequired is %+v, and Ready is %+v", got, w.condition(v1alpha1.ConditionReady))
			}
			tt.fix(w)
			w.archiving()
		})
	}
}

func TestArchiver_KeepsRunningThroughChangesOfTheCluster(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*world){
		"an invalid spec":    func(w *world) { w.setPodSpec(memory("512m")) },
		"no node can run it": func(w *world) { w.setPodSpec(v1alpha1.PodSpec{NodeSelector: map[string]string{"pool": "typo"}}) },
		"other members": func(w *world) {
			edit(w, cluster(), func(c *v1alpha1.EtcdCluster) { c.Status.Endpoints = []string{"https://demo-1", "https://demo-2"} })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t).archiving()
			w.needs = 1 << 20
			change(w)
			w.create(etcdBackup())
			w.archiving()
			if b := etcdBackup(); w.archivers != 1 || !w.has(b) || b.Status.Revision == nil {
				t.Errorf("%d archivers were started, and the backup has the status %+v", w.archivers, b.Status)
			}
			w.setPodSpec(memory("512Mi"))
			if w.archiving(); w.archivers != 2 {
				t.Errorf("a valid change has started %d archivers in all, want 2", w.archivers)
			}
		})
	}
}

func TestArchiver_KeepsRunningIfItsNewPodIsRejected(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	w.policy = rejecting("this account may not be used", func(p *corev1.Pod) bool { return p.Spec.ServiceAccountName != "" })
	edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.ServiceAccountName = new("admin") })
	follow(w, advice.Follows(t, reasons.NotApplied.Action), etcdArchive, func(string) {
		if !w.is(v1alpha1.ConditionArchiving) {
			t.Error("the archiver was stopped")
		}
		edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.ServiceAccountName = nil })
	})
}

func TestArchiver_FirstSettingsAreInvalid(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.setPodSpec(memory("512m"))
	follow(w, advice.Follows(t, reasons.CorrectClusterField), etcdArchive,
		func(string) { w.setPodSpec(memory("512Mi")) })
}

func TestArchiver_NameTaken(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create(archiver())
	follow(w, advice.Follows(t, reasons.NameTaken.Action), etcdArchive,
		func(string) { w.remove(archiver()) })
}

// annotate runs the command at the end of the advice.
func (w *world) annotate(text string) {
	w.t.Helper()
	key, value, _ := strings.Cut(w.between(`annotate --overwrite etcdarchive demo (\S+)`, text), "=")
	edit(w, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Annotations = map[string]string{key: value} })
}

func TestArchiver_StartedEmpty(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.startedEmpty, w.rivals = true, []report.Rival{{Lineage: "lost", Earlier: true}}
	follow(w, advice.Follows(t, reasons.RestoreEarlierHistory), etcdArchive, w.annotate)
}

func TestArchiver_SeveralHistories(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.rivals = []report.Rival{{Lineage: "drill", Active: true}}
	follow(w, advice.Follows(t, reasons.CompareHistories), etcdArchive, func(text string) {
		w.between(`(delete the other EtcdArchive)`, text)
		w.rivals[0].Active = false
		w.annotate(text)
	})
}

func TestArchiver_KeepsRunningThroughBadHelperPods(t *testing.T) {
	t.Parallel()
	w := newWorld(t).archiving()
	request := func(memory string) (got string, uid types.UID) {
		edit(w, cluster(), func(c *v1alpha1.EtcdCluster) {
			c.Spec.HelperPods = &v1alpha1.HelperPods{Resources: &corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(memory)},
			}}
		})
		w.run(5)
		pod := &corev1.Pod{ObjectMeta: named(archiverPod)}
		w.has(pod)
		return pod.Spec.Containers[0].Resources.Requests.Memory().String(), pod.UID
	}
	before := &corev1.Pod{ObjectMeta: named(archiverPod)}
	w.has(before)
	if got, uid := request("512Gi"); uid != before.UID || got == "512Gi" {
		t.Errorf("the archiver was replaced with one that requests %s", got)
	}
	if ready := w.condition(v1alpha1.ConditionReady); ready.Reason != v1alpha1.ReasonNotApplied || !strings.Contains(ready.Message, "memory") {
		t.Errorf("Ready is %+v", ready)
	}
	if got, _ := request("512Mi"); got != "512Mi" || w.condition(v1alpha1.ConditionReady).Status != metav1.ConditionTrue {
		t.Errorf("after the correction, the archiver requests %s, and Ready is %+v", got, w.condition(v1alpha1.ConditionReady))
	}
}

func TestArchiver_GivesWayToAnotherOwner(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change  func(*corev1.PodSpec)
		reverts int
	}{
		"volumes": {func(p *corev1.PodSpec) { p.Volumes = append(p.Volumes, corev1.Volume{Name: "company-ca"}) }, 0},
		"image":   {func(p *corev1.PodSpec) { p.Containers[0].Image = "mirror.example/quorate:dev" }, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, reverts := newWorld(t).archiving(), 0
			for ; reverts < 10; reverts++ {
				theirs, now := &appsv1.Deployment{ObjectMeta: named("demo-archiver")}, &appsv1.Deployment{ObjectMeta: named("demo-archiver")}
				edit(w, theirs, func(d *appsv1.Deployment) { tt.change(&d.Spec.Template.Spec) })
				if w.run(3); w.has(now) && equality.Semantic.DeepEqual(now.Spec, theirs.Spec) {
					break
				}
			}
			ready := w.archiving().condition(v1alpha1.ConditionReady).Message
			if reverts != tt.reverts || strings.Contains(ready, name+" on Deployment demo-archiver") != (reverts > 0) {
				t.Errorf("after %d reverts (want %d), the status says: %s", reverts, tt.reverts, ready)
			}
			action := w.condition(v1alpha1.ConditionActionRequired)
			if action.Status != metav1.ConditionFalse || strings.Contains(action.Message, "FieldConceded") != (reverts > 0) {
				t.Errorf("after %d reverts, ActionRequired is %s: %s", reverts, action.Status, action.Message)
			}
		})
	}
}
