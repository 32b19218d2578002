package sim

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_InvalidSpec(t *testing.T) {
	w := atRestWith(t, 1)
	w.edit(inEtcd(func(o *v1alpha1.EtcdOptions) { o.ExtraArgs = []v1alpha1.ExtraArg{{Name: "data-dir", Value: "/"}} }))
	w.follow(advice.Follows(t, reasons.NotApplied.Action), w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil }))
}

func TestAdvice_VersionRefused(t *testing.T) {
	edited := func(t *testing.T, from, to string, more ...specEdit) *advised {
		w := atRestWith(t, 1, append(more, release(from))...)
		w.edit(release(to))
		return w
	}
	t.Run("an upgrade skips a minor version", func(t *testing.T) {
		w := edited(t, "3.5.35", "3.7.3")
		w.follow(advice.Follows(t, reasons.UpgradeToMinorFirst), func(text string) { w.edit(release(w.named(text, "release of ") + ".16")) })
	})
	t.Run("a downgrade skips a minor version", func(t *testing.T) {
		w := edited(t, "3.7.3", "3.5.35")
		w.follow(advice.Follows(t, reasons.UseLaterRelease), w.editing(release("3.6.16")))
	})
	t.Run("the new release is too old", func(t *testing.T) {
		w := edited(t, "3.5.35", "3.6.0")
		w.follow(advice.Follows(t, reasons.UseThatReleaseOrLater), func(text string) { w.edit(release(w.named(text, "a release before "))) })
	})
	t.Run("the running release is too old", func(t *testing.T) {
		w := edited(t, "3.6.0", "3.7.3")
		w.follow(advice.Follows(t, reasons.UseThatReleaseFirst), func(text string) { w.edit(release(w.named(text, "and only "))) })
	})
	t.Run("an ephemeral member would need other flags", func(t *testing.T) {
		w := edited(t, "3.5.35", "3.6.16", inMemory, inEtcd(func(o *v1alpha1.EtcdOptions) {
			o.ExtraArgs = []v1alpha1.ExtraArg{{Name: "watch-progress-notify-interval", Value: "5s"}}
		}))
		w.follow(advice.Follows(t, reasons.RevertVersionOrCopy), w.editing(release("3.5.35")))
	})
}

func TestAdvice_FirstReleaseCrashes(t *testing.T) {
	w := newCluster(t, release("3.6"+crashingPatch))
	w.steps(15)
	w.edit(release("3.7.3"))
	w.follow(advice.Follows(t, reasons.TryReleaseIfNotStarting), w.editing(release("3.6.16")))
}

func TestAdvice_ReleaseCrashesBeforeUpgrade(t *testing.T) {
	w := atRestWith(t, 1)
	w.exits("panic: a bug", func(p *corev1.Pod) bool { return versionOf(p.Spec.Containers[0].Image) == defaultVersion })
	w.deletePods("demo-0")
	w.steps(5)
	w.edit(release("3.7.3"))
	w.follow(advice.Follows(t, reasons.TryAnotherRelease), w.editing(release("3.6.17")))
}

func TestAdvice_DataOfLaterVersion(t *testing.T) {
	w := atRestWith(t, 1, release("3.6.16"))
	w.exits(fatal("invalid downgrade"), func(p *corev1.Pod) bool { return releases.Minor(versionOf(p.Spec.Containers[0].Image)) == "3.6" })
	w.deletePods("demo-0")
	w.follow(advice.Follows(t, reasons.UseReleaseOfMinor), func(text string) {
		w.edit(release(w.named(text, "release of ") + ".3"))
	})
}

// foreignOwner returns a reference to an owner that exists, and is not the cluster.
func (w *advised) foreignOwner() []metav1.OwnerReference {
	ns, _ := get[*corev1.Namespace](w.store, "", namespace)
	return []metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: "Other", Name: "other", UID: ns.UID, Controller: new(true)}}
}

func TestAdvice_NameIsTaken(t *testing.T) {
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }
	t.Run("by a Pod without the label", func(t *testing.T) {
		w := newCluster(t)
		w.cannotSchedule("3 Insufficient cpu", func(p *corev1.Pod) bool { return p.Labels == nil })
		must(w.store.create(&corev1.Pod{ObjectMeta: named("demo-0"), Spec: corev1.PodSpec{Containers: []corev1.Container{{}}}}))
		w.follow(advice.Follows(t, reasons.OwnershipConflict.Action), func(string) { w.deletePods("demo-0") })
	})
	t.Run("by a Pod of another owner", func(t *testing.T) {
		w := atRestWith(t, 3)
		modify(w, "demo-1", func(p *corev1.Pod) { p.OwnerReferences = w.foreignOwner() })
		w.follow(advice.Follows(t, reasons.AwaitDeletion), func(string) { w.deletePods("demo-1") })
	})
	t.Run("by a Secret", func(t *testing.T) {
		w := newCluster(t, managedTLS)
		s := &corev1.Secret{ObjectMeta: named(certs.CAName(clusterName, state.PeerSide))}
		s.Labels, s.OwnerReferences = map[string]string{metadata.LabelCluster: clusterName}, w.foreignOwner()
		must(w.store.create(s))
		w.follow(advice.Follows(t, reasons.DeleteOrRenameSecret), func(string) { deleteNamed(w.world, "Secret", s.Name) })
	})
}

func TestAdvice_LatchDamaged(t *testing.T) {
	w := atRestWith(t, 1)
	w.tolerate("the latch cannot be read")
	modify(w, "demo-latch", func(cm *corev1.ConfigMap) { cm.Data = nil })
	w.follow(advice.Follows(t, reasons.DeleteOnlyLatch), func(text string) {
		deleteNamed(w.world, "ConfigMap", w.named(text, "only the ConfigMap "))
	})
}

func TestAdvice_LatchAndLabelsLost(t *testing.T) {
	lost := func(t *testing.T) (w *advised, restore func(string)) {
		w = atRestWith(t, 1)
		pvc := pvcOf(w.pod("demo-0"))
		modify(w, pvc, func(c *corev1.PersistentVolumeClaim) { delete(c.Labels, metadata.LabelCluster) })
		deleteNamed(w.world, "ConfigMap", "demo-latch")
		return w, func(string) {
			modify(w, pvc, func(c *corev1.PersistentVolumeClaim) { c.Labels[metadata.LabelCluster] = clusterName })
		}
	}
	t.Run("while the Pod runs", func(t *testing.T) {
		w, restore := lost(t)
		w.follow(advice.Follows(t, reasons.RelabelOrRecreate), restore)
	})
	t.Run("along with the Pod", func(t *testing.T) {
		w, restore := lost(t)
		w.deletePods("demo-0")
		w.follow(advice.Follows(t, reasons.RestorePVCsOrRecreate), restore)
	})
}

func TestAdvice_DataOfSeveralClusters(t *testing.T) {
	w, other := atRestWith(t, 1), newWorld(3)
	other.tls, other.tokens = plainText(), 100
	create(other, 3, false)
	other.steps(3)
	stray := all[*corev1.PersistentVolumeClaim](other.store)[2]
	stray.UID, stray.Spec.VolumeName, stray.Status = "stray", "", corev1.PersistentVolumeClaimStatus{}
	w.store.put(stray)
	deleteNamed(w.world, "ConfigMap", "demo-latch")
	w.follow(advice.Follows(t, reasons.ChooseOneCluster), func(string) {
		modify(w, stray.Name, func(c *corev1.PersistentVolumeClaim) { delete(c.Labels, metadata.LabelCluster) })
	})
}

func TestAdvice_EphemeralClusterNextToVolumes(t *testing.T) {
	w := atRestWith(t, 1)
	w.deleteCluster(background)
	w.apply(1, inMemory)
	w.follow(advice.Follows(t, reasons.RecreateWithVolumes), func(string) {
		w.deleteCluster(background)
		w.apply(1)
	})
}

func TestAdvice_DeletionNotProtected(t *testing.T) {
	w := atRestWith(t, 1, func(s *v1alpha1.EtcdClusterSpec) { s.DeletionProtection = new(true) })
	w.follow(advice.Follows(t, reasons.DeletionNotProtected.Action), func(string) {
		files, err := filepath.Glob(filepath.Join(moduleRoot(t), "config", "crd", "policy", "*.yaml"))
		must(err)
		for _, file := range files {
			content, err := os.ReadFile(file)
			must(err)
			for document := range strings.SplitSeq(string(content), "\n---\n") {
				for _, obj := range []client.Object{&admissionv1.ValidatingAdmissionPolicy{}, &admissionv1.ValidatingAdmissionPolicyBinding{}} {
					if strings.Contains(document, "kind: "+kindOf(obj)+"\n") && yaml.UnmarshalStrict([]byte(document), obj) == nil {
						must(w.store.create(obj))
					}
				}
			}
		}
	})
}
