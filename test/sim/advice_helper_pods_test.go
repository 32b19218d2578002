package sim

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func withHelperPods(h v1alpha1.HelperPods) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) { s.HelperPods = &h }
}

func helpersRequest(cores string) specEdit {
	return withHelperPods(v1alpha1.HelperPods{Resources: &corev1.ResourceRequirements{Requests: cpu(cores)}})
}

// neverAdvisesEmptyStart fails the test whenever the status mentions giving up the data.
func (w *advised) neverAdvisesEmptyStart() {
	w.always(func() {
		if status := describeStatus(w.cluster()); strings.Contains(status, "starts empty") {
			w.fail("the status advises giving up the data:\n%s", status)
		}
	})
}

func TestAdvice_RestoreLacksSecret(t *testing.T) {
	w := restoringNew(t, 1, noConsent)
	w.cannotRun("ContainerCreating", "", func(p *corev1.Pod) bool {
		_, exists := get[*corev1.Secret](w.store, namespace, "backup-key")
		return isSeedPod(p) && !exists
	})
	must(w.store.create(&eventsv1.Event{ // it names no object, so this is the warning of every Pod
		Namespace: namespace, Name: "failed-mount", Type: corev1.EventTypeWarning,
		Reason: "FailedMount", Note: `MountVolume.SetUp failed for volume "identity" : secret "backup-key" not found`,
	}))
	w.neverAdvisesEmptyStart()
	w.follow(advice.Follows(t, reasons.ObjectNotFound.Action), func(string) {
		w.shows("Secret backup-key does not exist")
		must(w.store.create(&corev1.Secret{Namespace: namespace, Name: "backup-key"}))
	})
}

func TestAdvice_RestorePodDoesNotStart(t *testing.T) {
	w := restoringNew(t, 1, noConsent)
	w.cannotRun("ContainerCreating", "", isSeedPod)
	w.follow(advice.Follows(t, reasons.FixWhatPodShows), w.clearObstacles)
}

func TestAdvice_RestorePodIsRejected(t *testing.T) {
	tooLarge := func(p *corev1.Pod) bool { return isHelper(p) && resourcesOf(p).Requests.Cpu().Value() > 2 }
	for name, why := range map[string]string{
		"by a LimitRange": "maximum cpu usage per Container is 2, but request is 4",
		"by a quota":      "exceeded quota: team, requested: requests.cpu=4, used: requests.cpu=0, limited: requests.cpu=2",
	} {
		t.Run(name, func(t *testing.T) {
			w := restoringNew(t, 1, noConsent, helpersRequest("4"))
			forbid(w, why, tooLarge)
			w.follow(advice.Follows(t, reasons.FitHelperPods), w.editing(helpersRequest("1")))
		})
	}
	t.Run("by a policy", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent)
		forbid(w, "ValidatingAdmissionPolicy 'own' with binding 'own' denied request: backups need their own ServiceAccount",
			func(p *corev1.Pod) bool { return isHelper(p) && p.Spec.ServiceAccountName == "" })
		w.follow(advice.Follows(t, reasons.MakeHelperPodsComply),
			w.editing(withHelperPods(v1alpha1.HelperPods{ServiceAccountName: new("backup")})))
	})
	t.Run("by the scheduler", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent, helpersRequest("4"))
		w.cannotSchedule("3 Insufficient cpu", tooLarge)
		w.neverAdvisesEmptyStart()
		w.follow(advice.Follows(t, reasons.SetHelperRequests), w.editing(helpersRequest("1")))
	})
}
