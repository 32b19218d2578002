package sim

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
)

// neverSays fails the test whenever the status contains one of the texts.
func (w *advised) neverSays(texts ...string) {
	w.always(func() {
		for _, text := range texts {
			if c := w.cluster(); c != nil && strings.Contains(describeStatus(c), text) {
				w.fail("the status says %q:\n%s", text, describeStatus(c))
			}
		}
	})
}

// recalls fails the test unless status.recent, and so an event, contains the text.
func (w *advised) recalls(text string) {
	w.t.Helper()
	recent := w.cluster().Status.Recent
	if !slices.ContainsFunc(recent, func(h v1alpha1.Happening) bool { return strings.Contains(h.Message, text) }) {
		w.t.Errorf("status.recent lacks %q: %v", text, recent)
	}
}

// evictByKubelet ends the Pods as a kubelet does, with the container status that looks like a repeated crash.
func (w *advised) evictByKubelet(message string, names ...string) {
	for _, name := range names {
		pod := w.pod(name)
		w.log("the kubelet evicts %s", name)
		w.etcd.Stop(string(pod.UID))
		if pvcOf(pod) == "" {
			w.kube.containers[pod.UID].dir.Wipe()
		}
		exit := &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown",
			Message: "The container could not be located when the pod was terminated"}
		pod.Status.Phase, pod.Status.Reason, pod.Status.Message = corev1.PodFailed, "Evicted", message
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: member.EtcdContainer, RestartCount: 1,
			State: corev1.ContainerState{Terminated: exit}, LastTerminationState: corev1.ContainerState{Terminated: exit},
		}}
		setReady(pod, corev1.ConditionFalse, w.now)
		w.store.put(pod)
	}
}

func TestEviction_AfterCleanExitOnlyTheEventShowsIt(t *testing.T) {
	const why = "Pod ephemeral local storage usage exceeds the total limit of containers 100Mi"
	w := atRestWith(t, 3, inMemory)
	w.evictByKubelet("", "demo-1")
	modify(w, "demo-1", func(p *corev1.Pod) {
		p.Status.Phase, p.Status.Reason = corev1.PodSucceeded, ""
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: member.EtcdContainer, State: corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"},
		}}}
		must(w.store.create(&eventsv1.Event{
			Namespace: namespace, Name: "evicted", Regarding: corev1.ObjectReference{UID: p.UID},
			Type: corev1.EventTypeWarning, Reason: "Evicted", Note: why + ". ",
		}))
	})
	w.wait(time.Minute)
	w.rest()
	w.recalls("(" + why + ")")
}

func storageLimit(size string) specEdit {
	return withResources(nil, corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse(size)})
}

func sizeLimit(size string) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Ephemeral.SizeLimit = new(resource.MustParse(size)) }
}

// addNodeDisks gives the nodes ephemeral storage that Pods can request.
func (w *advised) addNodeDisks() {
	for _, node := range all[*corev1.Node](w.store) {
		node.Status.Allocatable[corev1.ResourceEphemeralStorage] = resource.MustParse("100Gi")
		w.store.put(node)
	}
}

// limitsStorage is a LimitRange with a default limit.
func (w *advised) limitsStorage(size string) {
	w.obstacles.admission = func(obj client.Object) error {
		if pod, is := obj.(*corev1.Pod); is && resourcesOf(pod).Limits.StorageEphemeral().IsZero() {
			resourcesOf(pod).Limits = corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse(size)}
		}
		return nil
	}
}

func TestAdvice_StorageLimitTooLow(t *testing.T) {
	t.Run("from a LimitRange", func(t *testing.T) {
		w := emptyWorld(t, 5)
		w.addNodeDisks()
		w.limitsStorage("200Mi")
		w.apply(3, inMemory, sizeLimit("4Gi"))
		w.rest()
		w.follow(advice.Follows(t, reasons.SetStorageLimit), func(text string) {
			w.checkNotice(reasons.StorageLimitTooLow, "limit of 200Mi is too low for the database quota of 1638Mi")
			w.edit(storageLimit(w.named(text, "ephemeral-storage to ")))
		})
		if got := resourcesOf(w.pod("demo-0")).Limits.StorageEphemeral().String(); got != "4Gi" {
			t.Errorf("the limit is %s, want the 4Gi of sizeLimit", got)
		}
	})
	for name, edits := range map[string][]specEdit{
		"not for a volume":       {storageLimit("200Mi")},
		"not without a limit":    {inMemory},
		"not if it is sizeLimit": {inMemory, sizeLimit("3G"), storageLimit("3G")},
		"not for data in memory": {inMemory, sizeLimit("4Gi"), storageLimit("200Mi"), func(s *v1alpha1.EtcdClusterSpec) {
			s.Storage.Ephemeral.Medium = new(v1alpha1.EphemeralMemory)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			if waits := atRestWith(t, 1, edits...).cluster().Status.Waits; len(waits) > 0 {
				t.Errorf("got %v, want no warning", waits)
			}
		})
	}
}

const lowOnMemory = "The node was low on resource: memory"

func TestAdvice_AllMembersEvicted(t *testing.T) {
	// lose evicts all members, and returns a fix that makes an edit and then starts empty.
	lose := func(w *advised, why string, edit func(advice string) specEdit) func(string) {
		w.neverSays("crashing")
		w.tolerate("LostWrite") // the kubelets destroy the data
		w.evictByKubelet(why+". ", "demo-0", "demo-1", "demo-2")
		return func(text string) {
			w.shows(why)
			if got := w.cluster().Status.QuorumLoss.Missing[0].Reason; !strings.Contains(got, why) {
				w.t.Errorf("the recovery plan says %q", got)
			}
			w.edit(edit(text))
			w.wait(10 * time.Second)
			w.agreeTo(state.EmptySource, completely)
		}
	}
	t.Run("for the storage limit", func(t *testing.T) {
		w := atRestWith(t, 3, inMemory, storageLimit("200Mi"))
		fix := lose(w, "Pod ephemeral local storage usage exceeds the total limit of containers 200Mi",
			func(text string) specEdit { return storageLimit(w.named(text, "ephemeral-storage to ")) })
		w.addNodeDisks()
		w.awaitPlan()
		w.follow(advice.Follows(t, reasons.SetStorageLimit), fix)
		for _, pod := range w.podsWithoutHelpers() {
			if got := resourcesOf(pod).Limits.StorageEphemeral().String(); got != "5Gi" {
				t.Errorf("%s has a limit of %s", pod.Name, got)
			}
		}
	})
	t.Run("for sizeLimit", func(t *testing.T) {
		w := atRestWith(t, 3, inMemory, sizeLimit("2Gi"))
		w.follow(advice.Follows(t, reasons.SizeLimitExceeded.Action), lose(w, `Usage of EmptyDir volume "data" exceeds the limit "2Gi"`,
			func(string) specEdit { return sizeLimit("4Gi") }))
	})
	t.Run("for the node's memory", func(t *testing.T) {
		w := atRestWith(t, 3, inMemory)
		w.follow(advice.Follows(t, reasons.Evicted.Action), lose(w, lowOnMemory,
			func(string) specEdit { return withResources(memory("512Mi"), nil) }))
	})
}

func TestEviction_HidesNoReplacementRequest(t *testing.T) {
	w := atRestWith(t, 3, inMemory, manualRepair)
	w.evictByKubelet("The node was low on resource: memory. ", "demo-1")
	w.wait(time.Hour)
	if got := w.conditionReason(v1alpha1.ConditionActionRequired); got != v1alpha1.ReasonMemberLost {
		t.Errorf("ActionRequired has the reason %s, but only a replacement brings the member back", got)
	}
	w.shows("The node was low on resource: memory")
}

func TestEviction_OfOneMemberIsRecalled(t *testing.T) {
	for name, edits := range map[string][]specEdit{"on a volume": nil, "ephemeral": {inMemory}} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3, edits...)
			w.neverSays("crashing", "ActionRequired=True")
			w.evictByKubelet(lowOnMemory+". Threshold quantity: 100Mi, available: 9Mi. ", "demo-1")
			w.wait(time.Minute)
			w.rest()
			w.recalls("(" + lowOnMemory + ")")
		})
	}
}

// storageQuota is a ResourceQuota for requests.storage. It returns a fix that runs the advised patch.
func (w *advised) storageQuota(size string) func(string) {
	limit := resource.MustParse(size)
	w.obstacles.admission = func(obj client.Object) error {
		pvc, is := obj.(*corev1.PersistentVolumeClaim)
		if !is {
			return nil
		}
		used, requested := resource.MustParse("0"), pvc.Spec.Resources.Requests.Storage()
		for _, other := range view[*corev1.PersistentVolumeClaim](w.store) {
			used.Add(*other.Spec.Resources.Requests.Storage())
		}
		if used.Value()+requested.Value() <= limit.Value() {
			return nil
		}
		return apierrors.NewForbidden(refOf(obj).resource(), obj.GetName(), fmt.Errorf("exceeded quota: team, requested: "+
			"requests.storage=%s, used: requests.storage=%s, limited: requests.storage=%s", requested, &used, &limit))
	}
	return func(text string) {
		var patch corev1.ResourceQuota
		must(json.Unmarshal([]byte(regexp.MustCompile(`resourcequota team -p '(.*)'`).FindStringSubmatch(text)[1]), &patch))
		limit = patch.Spec.Hard[corev1.ResourceRequestsStorage]
	}
}

func TestAdvice_StorageQuotaTooSmall(t *testing.T) {
	const noShrinking = "Existing PVCs do not shrink"
	for name, tt := range map[string]struct {
		quota, smaller, lacks string
	}{
		"for any PVC":            {quota: "5Gi", lacks: "19Gi for 3 more PVCs"},
		"for a majority":         {quota: "10Gi", lacks: "14Gi for 2 more PVCs"},
		"for the last PVC":       {quota: "20Gi", lacks: "4Gi for 1 more PVC"},
		"also with a lower size": {quota: "20Gi", smaller: "4Gi", lacks: "12Gi for 3 more PVCs"},
	} {
		t.Run(name, func(t *testing.T) {
			w := emptyWorld(t, 5)
			raise, proof := w.storageQuota(tt.quota), advice.Follows(t, reasons.RaiseQuota)
			w.apply(3)
			if w.asks(proof); tt.smaller != "" {
				w.edit(sized(tt.smaller))
				w.wait(5 * time.Minute)
			}
			w.follow(proof, func(text string) {
				w.shows("It lacks requests.storage=" + tt.lacks)
				if strings.Contains(describeStatus(w.cluster()), noShrinking) != (tt.quota != "5Gi") {
					t.Errorf("want %q if there are PVCs:\n%s", noShrinking, describeStatus(w.cluster()))
				}
				raise(text)
			})
		})
	}
}

func TestAdvice_InvalidValue(t *testing.T) {
	w := atRestWith(t, 1)
	w.obstacles.admission = func(obj client.Object) error {
		if svc, is := obj.(*corev1.Service); is && svc.Spec.Ports[0].NodePort == 2379 {
			return apierrors.NewInvalid(schema.GroupKind{Kind: "Service"}, svc.Name, field.ErrorList{field.Invalid(
				field.NewPath("spec", "ports").Index(0).Child("nodePort"), 2379,
				"provided port is not in the valid range. The range of valid ports is 30000-32767")})
		}
		return nil
	}
	w.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Type: new(corev1.ServiceTypeNodePort), NodePort: new(int32(2379))}
	})
	began := w.now
	w.follow(advice.Follows(t, reasons.CorrectValue), func(string) {
		w.shows("ActionRequired=True ActionFailed")
		w.shows("Correct or remove spec.clientService.nodePort")
		if took := w.now.Sub(began); took < reasons.Failed.GracePeriod {
			t.Errorf("an action was required after %s, before the grace period of ActionFailed", took)
		}
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService.NodePort = new(int32(32379)) })
	})
}

// recreated deletes a cluster of three that has data, and applies it again.
func recreated(t *testing.T) (w *advised, origin string) {
	t.Helper()
	w = atRestWith(t, 3)
	origin = *w.cluster().Status.Origin
	w.deleteCluster(background)
	w.wait(time.Hour)
	w.apply(3)
	return w, origin
}

func TestResume_SaysSo(t *testing.T) {
	t.Run("while it starts, and afterward", func(t *testing.T) {
		w, origin := recreated(t)
		want := origin + "; resumed at " + w.now.UTC().Format(time.RFC3339) + " from 3 retained volumes"
		w.neverSays("QuorumLost", "Degraded=True")
		w.await("Resuming", func() bool { return strings.Contains(describeStatus(w.cluster()), "Ready=False Resuming") })
		w.rest()
		w.recalls("the cluster resumes from 3 retained volumes")
		w.restart(0)
		if w.wait(time.Hour); *w.cluster().Status.Origin != want {
			t.Errorf("the origin is %q, want %q", *w.cluster().Status.Origin, want)
		}
	})
	t.Run("but not instead of an outage", func(t *testing.T) {
		w, _ := recreated(t)
		w.refusePods(againstRule, "")
		w.wait(3 * time.Minute)
		w.shows("Available=False QuorumLost")
		w.shows("ActionRequired=True")
	})
	t.Run("but not when all members restart", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.neverSays("Resuming", "was missing", "were missing")
		w.deletePods("demo-0", "demo-1", "demo-2")
		w.wait(time.Minute)
		w.rest()
		w.recalls("the data on")
		if origin := *w.cluster().Status.Origin; strings.Contains(origin, "resumed") {
			t.Errorf("the origin is %q", origin)
		}
	})
}

// markForRemoval is what Karpenter does to a node before it evicts its Pods.
func (w *advised) markForRemoval(name string) {
	node := w.kube.node(name)
	node.Spec.Taints = []corev1.Taint{{Key: "karpenter.sh/disrupted", Effect: corev1.TaintEffectNoSchedule}}
	w.store.put(node)
}

func TestSingleMember_NormalStopBlamesNothing(t *testing.T) {
	for name, learnerFails := range map[string]func(*advised, func(*corev1.Pod) bool){
		"its learner finds no peer": func(w *advised, isLearner func(*corev1.Pod) bool) {
			w.exits(fatal("cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs"), isLearner)
		},
		"its learner finds no node": func(w *advised, isLearner func(*corev1.Pod) bool) {
			w.cannotSchedule("3 Insufficient cpu", isLearner)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 1)
			voter := w.pod("demo-0")
			w.cannotSchedule("3 Insufficient cpu", every)
			w.kube.cordon(voter.Spec.NodeName, true)
			w.await("a learner", func() bool { _, exists := get[*corev1.Pod](w.store, namespace, "demo-1"); return exists })
			w.clearObstacles("")
			learnerFails(w, func(p *corev1.Pod) bool { return p.Name == "demo-1" })
			w.stick(voter, diskHangs) // the model has no other way to make a stop take time
			w.deletePods("demo-0")
			for range 25 {
				w.steps(1)
				status := describeStatus(w.cluster())
				for _, blame := range []string{"disk", "crashing", "ActionRequired=True", "describe pod demo-1", "affects demo-1"} {
					if strings.Contains(status, blame) {
						t.Fatalf("the status says %q:\n%s", blame, status)
					}
				}
			}
			w.shows("Available=False QuorumLost")
			w.await("an action", func() bool { return strings.Contains(describeStatus(w.cluster()), "ActionRequired=True") })
			w.shows("ActionRequired=True QuorumLost")
			w.kube.cordon(voter.Spec.NodeName, false)
			w.stick(voter, "")
			w.clearObstacles("")
			w.rest()
		})
	}
}

func TestAdvice_MajorityNotEvictable(t *testing.T) {
	doNotDisrupt := func(value string) specEdit {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = &v1alpha1.PodTemplate{Metadata: &v1alpha1.PodMetadata{
				Annotations: map[string]string{member.AnnotationDoNotDisrupt: value},
			}}
		}
	}
	w := atRestWith(t, 3, doNotDisrupt("true"))
	pods := w.podsWithoutHelpers()
	w.markForRemoval(pods[0].Spec.NodeName)
	w.kube.cordon(pods[1].Spec.NodeName, true)
	if w.wait(time.Minute); len(w.cluster().Status.Waits) > 0 {
		t.Errorf("one marked node and a cordon cause a warning:\n%s", describeStatus(w.cluster()))
	}
	w.markForRemoval(pods[1].Spec.NodeName)
	w.follow(advice.Follows(t, reasons.MajorityNotEvictable.Action), func(string) {
		w.checkNotice(reasons.MajorityNotEvictable, "stops these members at once")
		w.edit(doNotDisrupt("false"))
	})
	for _, before := range pods {
		if pod := w.pod(before.Name); pod.UID != before.UID || pod.Annotations[member.AnnotationDoNotDisrupt] != "false" {
			t.Errorf("%s was restarted, or still has the annotation", pod.Name)
		}
	}
}

func TestReplace_SaysNothingAboutItsAnnotation(t *testing.T) {
	w := atRestWith(t, 3)
	w.always(func() {
		if c := w.cluster(); !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady) &&
			strings.Contains(describeStatus(c), "no member has this ID") {
			w.fail("the replacement is not complete:\n%s", describeStatus(c))
		}
	})
	w.replace("demo-1")
}
