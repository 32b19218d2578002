package sim

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// The messages of the kubelet, the scheduler and the API server in this file are the real ones.

// cannotRun makes the runtime report this for every Pod that it applies to.
func (w *advised) cannotRun(reason, message string, applies func(*corev1.Pod) bool) {
	w.obstacles.runtime = func(pod *corev1.Pod) *corev1.ContainerStateWaiting {
		if !applies(pod) {
			return nil
		}
		return &corev1.ContainerStateWaiting{Reason: reason, Message: message}
	}
}

// exits makes etcd exit with this at the end of its log in every Pod that it applies to.
func (w *advised) exits(log string, applies func(*corev1.Pod) bool) {
	w.obstacles.process = func(pod *corev1.Pod) *corev1.ContainerStateTerminated {
		if !applies(pod) {
			return nil
		}
		return &corev1.ContainerStateTerminated{ExitCode: 1, Message: log}
	}
}

// fatal is the end of the log of an etcd that gives up.
func fatal(err string) string {
	return `"msg":"closed etcd server"}` + "\n" + `{"level":"fatal","msg":"discovery failed","error":"` + err + `"}` + "\n"
}

// cannotSchedule makes the scheduler report this for every Pod that it applies to.
func (w *advised) cannotSchedule(why string, applies func(*corev1.Pod) bool) {
	w.obstacles.scheduler = func(pod *corev1.Pod) string {
		if !applies(pod) {
			return ""
		}
		return "0/3 nodes are available: " + why + ". preemption: 0/3 nodes are available."
	}
}

// forbid makes admission reject the creation of every object of the kind that it applies to.
func forbid[T client.Object](w *advised, why string, applies func(T) bool) {
	w.obstacles.admission = func(obj client.Object) error {
		if typed, is := obj.(T); is && applies(typed) {
			return apierrors.NewForbidden(refOf(obj).resource(), obj.GetName(), errors.New(why))
		}
		return nil
	}
}

func every(*corev1.Pod) bool { return true }

// withPVCOf applies to the Pods that use the current volume of a member.
func (w *advised) withPVCOf(name string) func(*corev1.Pod) bool {
	pvc := pvcOf(w.pod(name))
	return func(pod *corev1.Pod) bool { return pvcOf(pod) == pvc }
}

// clearObstacles is the fix of an administrator who changes the platform.
func (w *advised) clearObstacles(string) { w.obstacles = obstacles{} }

func withResources(requests, limits corev1.ResourceList) specEdit {
	return inPod(func(p *v1alpha1.PodSpec) {
		p.Resources = &corev1.ResourceRequirements{Requests: requests, Limits: limits}
	})
}

func memory(size string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(size)}
}

func cpu(cores string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cores)}
}

func resourcesOf(pod *corev1.Pod) *corev1.ResourceRequirements {
	return &pod.Spec.Containers[0].Resources
}

// newCluster has a single member that is yet to start, so that a test can put an obstacle in its way.
func newCluster(t *testing.T, edits ...specEdit) *advised {
	t.Helper()
	w := emptyWorld(t, 3)
	w.apply(1, edits...)
	return w
}

// shows fails the test unless the status contains the text.
func (w *advised) shows(text string) {
	w.t.Helper()
	if status := describeStatus(w.cluster()); !strings.Contains(status, text) {
		w.t.Errorf("the status lacks %q:\n%s", text, status)
	}
}

func TestAdvice_ImageNotFound(t *testing.T) {
	w := atRestWith(t, 3)
	w.kube.unpullable["3.6.71"] = true
	w.edit(release("3.6.71"))
	w.follow(advice.Follows(t, reasons.ImageNotFound.Action), w.editing(release("3.6.17")))
}

func TestAdvice_OperatorImageNotFound(t *testing.T) {
	w := withoutQuorum(t, 1)
	w.cannotRun("ErrImagePull", operatorImage+": not found", func(p *corev1.Pod) bool {
		return len(p.Spec.InitContainers) > 0 && p.Spec.InitContainers[0].Image == operatorImage
	})
	w.follow(advice.Follows(t, reasons.OperatorImageNotFound.Action), func(text string) {
		w.restart(0)
		w.operators[0].reconciler.Observer.OperatorImage = "mirror.example/quorate:v1"
		w.approve(text)
	})
}

func TestAdvice_ImageNeverPulled(t *testing.T) {
	w := newCluster(t, func(s *v1alpha1.EtcdClusterSpec) { s.Image = &v1alpha1.ImageSpec{PullPolicy: new(corev1.PullNever)} })
	w.cannotRun("ErrImageNeverPull", "", func(p *corev1.Pod) bool { return p.Spec.Containers[0].ImagePullPolicy == corev1.PullNever })
	w.follow(advice.Follows(t, reasons.ImageNeverPulled.Action),
		w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Image.PullPolicy = new(corev1.PullIfNotPresent) }))
}

func withPullSecret(s *v1alpha1.EtcdClusterSpec) {
	s.Image = &v1alpha1.ImageSpec{PullSecrets: []v1alpha1.PullSecret{{Name: "registry"}}}
}

func TestAdvice_ImageAccessDenied(t *testing.T) {
	w := newCluster(t)
	w.cannotRun("ErrImagePull", "pull access denied", func(p *corev1.Pod) bool { return len(p.Spec.ImagePullSecrets) == 0 })
	w.follow(advice.Follows(t, reasons.ImageDenied.Action), w.editing(withPullSecret))
}

func TestAdvice_OperatorNeedsPullSecret(t *testing.T) {
	w := atRestWith(t, 1)
	w.operators[0].reconciler.Observer.OperatorPullSecrets = []string{"registry"}
	w.follow(advice.Follows(t, reasons.CopyPullSecret), w.editing(withPullSecret))
}

func TestAdvice_RegistryUnreachable(t *testing.T) {
	w := newCluster(t)
	w.cannotRun("ErrImagePull", "dial tcp: lookup gcr.io: no such host", every)
	w.follow(advice.Follows(t, reasons.ImageNotPulled.Action), w.clearObstacles)
}

func TestAdvice_WrongImage(t *testing.T) {
	w := atRestWith(t, 3)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Image = &v1alpha1.ImageSpec{Repository: new(mislabeledRepository)}
	})
	w.follow(advice.Follows(t, reasons.WrongImage.Action), w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Image = nil }))
}

func TestAdvice_WebhookRewritesRelease(t *testing.T) {
	w := newCluster(t)
	w.obstacles.admission = func(obj client.Object) error {
		if pod, is := obj.(*corev1.Pod); is {
			pod.Spec.Containers[0].Image = mislabeledRepository + ":v" + defaultVersion
		}
		return nil
	}
	w.follow(advice.Follows(t, reasons.CheckImageRewriting), func(string) {
		w.obstacles.admission = nil
		w.restartAll()
	})
}

func TestAdvice_PolicyRewritesOnlyNewPods(t *testing.T) {
	w := emptyWorld(t, 3)
	w.admission.mirror, w.admission.createsOnly = true, true
	w.apply(1, inMemory)
	w.rest()
	w.edit(release("3.7.3"))
	w.follow(advice.Follows(t, reasons.CoverPodUpdates), func(string) { w.admission.createsOnly = false })
}

// oomKills models an etcd that needs 512 MiB, on a node that has no more than the Pod requests.
func (w *advised) oomKills() {
	w.obstacles.process = func(pod *corev1.Pod) *corev1.ContainerStateTerminated {
		if r := resourcesOf(pod); max(r.Limits.Memory().Value(), r.Requests.Memory().Value()) >= 512<<20 {
			return nil
		}
		return &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}
	}
}

func TestAdvice_MemoryLimitTooLow(t *testing.T) {
	w := newCluster(t, withResources(nil, memory("256Mi")))
	w.oomKills()
	w.follow(advice.Follows(t, reasons.RaiseMemoryLimit), func(text string) {
		w.edit(withResources(nil, memory(w.named(text, "limits.memory to "))))
	})
}

func TestAdvice_NodeOutOfMemory(t *testing.T) {
	w := newCluster(t, withResources(memory("64Mi"), nil))
	w.oomKills()
	w.follow(advice.Follows(t, reasons.NodeOutOfMemory.Action), w.editing(withResources(memory("512Mi"), nil)))
}

func TestAdvice_ResizeFailed(t *testing.T) {
	w := atRestWith(t, 1, withResources(memory("16Mi"), memory("1Gi")))
	w.always(func() { // the kubelet does not lower a limit below what is in use
		if pod := w.pod("demo-0"); resourcesOf(pod).Limits.Memory().Value() < 100<<20 {
			w.kube.containers[pod.UID].patched = 0
			i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodResizeInProgress })
			pod.Status.Conditions[i].Reason, pod.Status.Conditions[i].Message = corev1.PodReasonError, "cannot decrease memory limits"
			w.store.put(pod)
		}
	})
	w.edit(withResources(memory("16Mi"), memory("20Mi")))
	w.follow(advice.Follows(t, reasons.ResizeFailed.Action), w.editing(withResources(memory("16Mi"), memory("512Mi"))))
}

func TestAdvice_RequestsFitNoNode(t *testing.T) {
	w := atRestWith(t, 3, withResources(cpu("1"), nil))
	w.edit(withResources(cpu("64"), nil))
	w.follow(advice.Follows(t, reasons.NoRoom.Action), w.editing(withResources(cpu("2"), nil)),
		advice.Follows(t, reasons.MakeRoomToResize))
}

func TestAdvice_ServiceAccountMissing(t *testing.T) {
	w := newCluster(t)
	forbid(w, `error looking up service account ns/default: serviceaccount "default" not found`, func(*corev1.Pod) bool {
		_, exists := get[*corev1.ServiceAccount](w.store, namespace, "default")
		return !exists
	})
	w.follow(advice.Follows(t, reasons.ObjectNotFound.Action), func(string) {
		must(w.store.create(&corev1.ServiceAccount{Namespace: namespace, Name: "default"}))
	})
}

func TestAdvice_PriorityClassMissing(t *testing.T) {
	w := newCluster(t, inPod(func(p *v1alpha1.PodSpec) { p.PriorityClassName = new("typo") }))
	forbid(w, "no PriorityClass with name typo was found", func(p *corev1.Pod) bool { return p.Spec.PriorityClassName == "typo" })
	w.follow(advice.Follows(t, reasons.CreateOrCorrectPodField),
		w.editing(inPod(func(p *v1alpha1.PodSpec) { p.PriorityClassName = new("high") })))
}

func TestAdvice_FatalErrorIsQuoted(t *testing.T) {
	const err = "listen tcp 0.0.0.0:2380: bind: address already in use"
	w := newCluster(t)
	w.exits(fatal(err), every)
	w.follow(advice.Follows(t, reasons.CrashLoop.Action), func(string) {
		w.shows(err)
		w.obstacles.process = nil
	})
}

func TestAdvice_OneMemberKeepsCrashing(t *testing.T) {
	w := atRestWith(t, 3)
	w.exits(fatal("read /var/lib/etcd/data/member/snap/db: input/output error"), w.withPVCOf("demo-1"))
	w.deletePods("demo-1")
	w.follow(advice.Follows(t, reasons.ReplaceUnlessFixed), w.replaceAs)
}

func TestAdvice_VolumeNotWritable(t *testing.T) {
	w := newCluster(t)
	w.exits(fatal("cannot access data directory: mkdir /var/lib/etcd/data: permission denied"), every)
	proof, began := advice.Follows(t, reasons.VolumeNotWritable.Action), w.now
	if w.asks(proof); w.now.Sub(began) > 15*time.Second {
		t.Errorf("it took %s to name the volume", w.now.Sub(began))
	}
	w.follow(proof, w.clearObstacles)
}

func TestAdvice_ContainerCannotBeCreated(t *testing.T) {
	w := newCluster(t)
	w.cannotRun("CreateContainerError", "failed to create containerd container: no space left on device", every)
	w.follow(advice.Follows(t, reasons.PodNotStarting.Action), w.clearObstacles)
}

func TestAdvice_MajorityCannotMount(t *testing.T) {
	w := atRestWith(t, 3)
	w.cannotRun("ContainerCreating", "", every)
	w.deletePods("demo-1", "demo-2")
	w.follow(advice.Follows(t, reasons.DescribePod), w.clearObstacles,
		advice.Follows(t, reasons.CheckPodEvents))
}

// provisions models a storage provider that has volumes of some classes.
func (w *advised) provisions(classes ...string) {
	w.cannotSchedule("pod has unbound immediate PersistentVolumeClaims", func(pod *corev1.Pod) bool {
		pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcOf(pod))
		return exists && pvc.Spec.VolumeName == "" && !slices.Contains(classes, ptr.Deref(pvc.Spec.StorageClassName, ""))
	})
}

func TestAdvice_StorageClassNotFound(t *testing.T) {
	w := newCluster(t, inClass("typo"))
	w.provisions(defaultClass)
	w.follow(advice.Follows(t, reasons.StorageClassNotFound.Action), w.editing(inClass(defaultClass)))
}

func TestAdvice_NoDefaultStorageClass(t *testing.T) {
	w := newCluster(t, func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = nil })
	w.provisions(defaultClass)
	w.follow(advice.Follows(t, reasons.NoDefaultStorageClass.Action), w.editing(inClass(defaultClass)))
}

func TestAdvice_VolumeNotProvisioned(t *testing.T) {
	w := newCluster(t)
	w.provisions()
	w.follow(advice.Follows(t, reasons.VolumeNotProvisioned.Action), func(string) { w.provisions(defaultClass) })
}

func TestAdvice_Unschedulable(t *testing.T) {
	w := newCluster(t)
	w.cannotSchedule("3 node(s) exceed max volume count", func(*corev1.Pod) bool { return w.joined == 0 })
	w.follow(advice.Follows(t, reasons.Unschedulable.Action), func(string) { w.joinNode() })
}

func TestAdvice_NoNodeMatches(t *testing.T) {
	w := newCluster(t, inPod(func(p *v1alpha1.PodSpec) { p.NodeSelector = map[string]string{"disk": "nvme"} }))
	w.cannotSchedule("3 node(s) didn't match Pod's node affinity/selector", func(p *corev1.Pod) bool { return p.Spec.NodeSelector["disk"] != "" })
	w.follow(advice.Follows(t, reasons.NoNodeAdmits.Action),
		w.editing(inPod(func(p *v1alpha1.PodSpec) { p.NodeSelector = nil })))
}

func TestAdvice_QuotaExceeded(t *testing.T) {
	w := newCluster(t, withResources(cpu("4"), nil))
	forbid(w, "exceeded quota: team, requested: requests.cpu=4, used: requests.cpu=0, limited: requests.cpu=2",
		func(p *corev1.Pod) bool { return resourcesOf(p).Requests.Cpu().Value() > 2 })
	w.follow(advice.Follows(t, reasons.QuotaExceeded.Action), w.editing(withResources(cpu("2"), nil)))
}

func TestAdvice_QuotaNeedsLimits(t *testing.T) {
	w := newCluster(t)
	forbid(w, "failed quota: team: must specify limits.memory for: etcd", func(p *corev1.Pod) bool { return resourcesOf(p).Limits.Memory().IsZero() })
	w.follow(advice.Follows(t, reasons.QuotaNeedsResources.Action), w.editing(withResources(nil, memory("1Gi"))))
}

func TestAdvice_LimitRangeExceeded(t *testing.T) {
	w := newCluster(t)
	forbid(w, "maximum storage usage per PersistentVolumeClaim is 4Gi, but request is 8Gi",
		func(pvc *corev1.PersistentVolumeClaim) bool {
			return pvc.Spec.Resources.Requests.Storage().Value() > 4*gib
		})
	w.follow(advice.Follows(t, reasons.LimitExceeded.Action), w.editing(sized("4Gi")))
}

func TestAdvice_PolicyViolated(t *testing.T) {
	w := atRestWith(t, 3)
	w.refusePods(againstRule, "")
	w.deletePods("demo-1")
	w.follow(advice.Follows(t, reasons.PolicyViolated.Action), func(string) { w.refusePods("", "") })
}

func TestAdvice_OperatorForbidden(t *testing.T) {
	w := newCluster(t)
	forbid(w, `User "system:serviceaccount:quorate-system:quorate" cannot create resource "pods" in API group ""`, every)
	w.follow(advice.Follows(t, reasons.PermissionsMissing.Action), w.clearObstacles)
}

func TestAdvice_WebhookDownCostsQuorum(t *testing.T) {
	w := atRestWith(t, 3)
	w.refusePods(webhookDown, "")
	w.deletePods("demo-0", "demo-1", "demo-2")
	w.follow(advice.Follows(t, reasons.Failed.Action), func(string) { w.refusePods("", "") },
		advice.Follows(t, reasons.QuorumLost.Action))
}

// staysDegraded fails the test whenever the status is not Degraded although it shows too few voters.
func (w *advised) staysDegraded() {
	w.always(func() {
		c := w.cluster()
		if *c.Status.Replicas < *c.Spec.Replicas && !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionDegraded) {
			w.fail("a voter is missing, but the cluster is not Degraded:\n%s", describeStatus(c))
		}
	})
}

func TestAdvice_QuotaBlocksReplacement(t *testing.T) {
	for name, lose := range map[string]func(*advised){
		"its data is damaged":   func(w *advised) { w.suffer(w.pod("demo-1"), dataDamaged) },
		"it is removed by hand": func(w *advised) { w.removeByHand("demo-1") },
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3)
			old := pvcOf(w.pod("demo-1"))
			forbid(w, "exceeded quota: team, requested: persistentvolumeclaims=1, used: persistentvolumeclaims=3, limited: persistentvolumeclaims=3",
				func(*corev1.PersistentVolumeClaim) bool {
					return len(view[*corev1.PersistentVolumeClaim](w.store)) >= 3
				})
			w.staysDegraded()
			lose(w)
			w.follow(advice.Follows(t, reasons.FreeQuota), func(text string) {
				if w.named(text, "delete pvc ") != old {
					t.Fatalf("the advice does not name %s: %s", old, text)
				}
				deleteNamed(w.world, "PersistentVolumeClaim", old)
			})
			w.shows("Degraded=False")
		})
	}
}

func TestDegraded_NotWhileGrowing(t *testing.T) {
	w := restoringNew(t, 1, noConsent)
	w.always(func() {
		if meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionDegraded) {
			w.fail("a growing cluster is Degraded:\n%s", describeStatus(w.cluster()))
		}
	})
	for _, replicas := range []int32{3, 5} {
		scale(w.world, replicas)
		w.rest()
	}
}

func TestAdvice_RemovedMemberHoldsLastDisk(t *testing.T) {
	w := atRestWith(t, 3)
	w.cannotSchedule("3 node(s) didn't find available persistent volumes to bind",
		func(*corev1.Pod) bool { return len(view[*corev1.PersistentVolume](w.store)) >= 3 })
	w.staysDegraded()
	w.suffer(w.pod("demo-1"), volumeWiped)
	w.follow(advice.Follows(t, reasons.FreeFormerVolumes), func(text string) {
		deleteNamed(w.world, "PersistentVolumeClaim", w.named(text, `their data\): `))
	})
}

// spreads models the scheduler's preference for nodes without the members that the Pod keeps away from.
func (w *advised) spreads() {
	w.obstacles.scheduler = func(pod *corev1.Pod) string {
		others, err := metav1.LabelSelectorAsSelector(
			pod.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[0].PodAffinityTerm.LabelSelector)
		must(err)
		crowd := func(node string) int {
			return len(slices.DeleteFunc(w.kube.podsOf(node), func(p *corev1.Pod) bool { return !others.Matches(labels.Set(p.Labels)) }))
		}
		best := slices.MinFunc(w.kube.nodes, func(a, b string) int { return crowd(a) - crowd(b) })
		pod.Spec.Affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{{
				Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{best},
			}}}},
		}}
		return ""
	}
}

func TestAdvice_AllMembersOnOneNode(t *testing.T) {
	w := emptyWorld(t, 1)
	w.apply(3, manualRepair)
	w.rest()
	w.spreads()
	first, second := advice.Follows(t, reasons.AddNodesToSpread), advice.Follows(t, reasons.MoveMemberToSpread)
	text := w.asks(first)
	w.joinNode()
	w.joinNode()
	w.replace(w.named(text, "replace demo "))
	w.rest()
	w.follow(second, w.replaceAs)
	w.rest()
	w.recovers(first)
	if q := w.cluster().Status.Quorum; q.MajorityNode != nil {
		t.Errorf("node %s still holds a majority", *q.MajorityNode)
	}
}

func TestAdvice_MajorityOnOneNodeWithMovableVolumes(t *testing.T) {
	w := emptyWorld(t, 2)
	w.apply(3, manualRepair)
	w.rest()
	w.joinNode()
	w.kube.enterCloud(cloud{}, false)
	for _, node := range w.kube.nodes {
		w.kube.putInZone(node, "a")
	}
	w.kube.setAffinities(func(*disk) *corev1.NodeSelector { return onLabel(zoneLabel, "a") })
	w.spreads()
	w.follow(advice.Follows(t, reasons.RestartToSpread), func(text string) {
		deleteNamed(w.world, "Pod", w.named(text, "delete pod "))
	})
	if q := w.cluster().Status.Quorum; q.MajorityNode != nil {
		t.Errorf("node %s still holds a majority", *q.MajorityNode)
	}
}

func TestAdvice_SeparationRequiredLater(t *testing.T) {
	w := emptyWorld(t, 2)
	w.apply(3)
	w.rest()
	w.joinNode()
	w.spreads()
	w.edit(inPod(func(p *v1alpha1.PodSpec) {
		p.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{TopologyKey: corev1.LabelHostname, MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule},
		}
	}))
	constrained := func(name string) bool { return hasOwnSpread(w.pod(name)) }
	w.follow(advice.Follows(t, reasons.SeparateMember), func(text string) {
		if slices.ContainsFunc([]string{"demo-0", "demo-1", "demo-2"}, constrained) {
			t.Error("the rollout began while two volumes share a node")
		}
		w.replace(w.named(text, "replace demo "))
	})
	if w.rest(); !constrained("demo-0") {
		t.Error("the rollout did not continue")
	}
}
