package sim

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/test/advice"
)

// aliasMutants break the safeguards of the EndpointSlices.
func aliasMutants() []mutant {
	return []mutant{
		{
			name:   "redirect a Service before the switch",
			breaks: "an EndpointSlice appears only after the switch of an approved takeover",
			focus:  "lists the source's Services",
			edits:  []mutation{{"internal/operator/plan/facts/aliases/aliases.go", "c.TookOverExternalEtcd() || HasEndpointSlice(c, a))", "c.TookOverExternalEtcd() || HasEndpointSlice(c, a) || MUTANT)"}},
		},
		{
			name:   "join a Service that still leads to the source",
			breaks: "the operator never splits the clients of a Service between two clusters",
			focus:  "lists the source's Services|the source is started again",
			edits: []mutation{{
				"internal/operator/plan/rules/objects/aliases.go", "case len(a.Others) > 0 && !aliases.HasEndpointSlice(c, a):", "case len(a.Others) > 0 && !aliases.HasEndpointSlice(c, a) && !MUTANT:",
			}},
		},
		{
			name:   "carry Pod names that a hook can reach",
			breaks: "no Pod name leads to a member while something removes unknown members through it",
			focus:  "latch is switched|lists the source's Services",
			edits:  []mutation{{"internal/operator/plan/rules/objects/aliases.go", "a.PodNames = nil", "if !MUTANT {\na.PodNames = nil\n}"}},
		},
	}
}

// beforeTakeover has a source of three members with its Services, and a cluster that is to take it over.
func beforeTakeover(t *testing.T, replicas int32) *advised {
	t.Helper()
	w := emptyWorld(t, 5)
	t.Cleanup(w.endGoroutines)
	w.beginTakeover(3, replicas)
	w.listAliases(false)
	return w
}

// followTakeover follows the status through the takeover.
func (w *advised) followTakeover() {
	w.t.Helper()
	if !w.strideUntil(func() bool { w.followStatus(); return w.takeover.launched }) {
		w.t.Fatalf("the takeover does not finish: %s", describeStatus(w.cluster()))
	}
	w.rest()
}

// routes returns the names of the Pods and Services that the aliases' slices lead each name to.
func (w *advised) routes() map[string][]string {
	owners, routes := map[string]string{}, map[string][]string{}
	for _, pod := range view[*corev1.Pod](w.store) {
		owners[pod.Status.PodIP] = "Pod " + pod.Name
	}
	for _, svc := range view[*corev1.Service](w.store) {
		owners[svc.Spec.ClusterIP] = svc.Name
	}
	for _, slice := range view[*discoveryv1.EndpointSlice](w.store) {
		for _, e := range slice.Endpoints {
			if slice.Labels[discoveryv1.LabelManagedBy] == network.SliceManager &&
				slice.Name != network.PeerAddressSliceName(clusterName) {
				name := ptr.Deref(e.Hostname, slice.Labels[discoveryv1.LabelServiceName])
				routes[name] = append(routes[name], owners[e.Addresses[0]])
			}
		}
	}
	return routes
}

func (w *advised) leads(when string, want map[string][]string) {
	w.t.Helper()
	if !w.runUntil(func() bool { return maps.EqualFunc(w.routes(), want, slices.Equal) }) {
		w.t.Fatalf("%s, the names lead to %v, want %v", when, w.routes(), want)
	}
}

func (w *advised) changeOldHeadless(edit func(*corev1.Service)) {
	svc := existing[*corev1.Service](w, oldHeadless)
	edit(svc)
	must(w.store.update(svc, false))
}

func TestAliases_FollowMembersUntilChartIsRemoved(t *testing.T) {
	w := beforeTakeover(t, 3)
	w.followTakeover()
	whole := map[string][]string{
		oldService: {"Pod demo-0", "Pod demo-1", "Pod demo-2"}, "old-0": {"demo-0"}, "old-1": {"demo-1"}, "old-2": {"demo-2"},
	}
	w.leads("after the takeover", whole)
	writes := w.writes
	if w.wait(time.Minute); w.writes != writes {
		t.Errorf("%d writes at rest", w.writes-writes)
	}
	w.removeAdopt()
	w.pause(true)
	deleteNamed(w.world, "Pod", "demo-1")
	w.leads("while paused and without a member", map[string][]string{
		oldService: {"Pod demo-0", "Pod demo-2"}, "old-0": {"demo-0"}, "old-1": {"demo-client"}, "old-2": {"demo-2"},
	})
	w.pause(false)
	w.rest()
	w.hibernate(true)
	w.leads("while hibernated", nil)
	w.hibernate(false)
	w.leads("after waking", whole)
	w.removeOldServices()
	delete(whole, oldService)
	w.leads("without the chart", whole)
	if ip := existing[*corev1.Service](w, oldHeadless).Spec.ClusterIP; ip != corev1.ClusterIPNone {
		t.Errorf("the headless Service has the address %s", ip)
	}
}

// The first release changed the selectors, knew no Pod names, and made no slices.
func TestAliases_TakeoverOfEarlierReleaseSurvivesUpgradeOfChart(t *testing.T) {
	w := beforeTakeover(t, 1)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService = nil })
	w.followTakeover()
	w.changeOldHeadless(func(svc *corev1.Service) { svc.Spec.Selector = metadata.VoterSelector(clusterName) })
	w.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Adopt, s.ClientService = nil, &v1alpha1.ClientServiceSpec{Aliases: []string{oldService, oldHeadless}}
	})
	w.changeOldHeadless(func(svc *corev1.Service) { svc.Spec.Selector["app"] = "old" })
	w.leads("after Helm has merged the selectors", map[string][]string{oldService: {"Pod demo-0"}, oldHeadless: {"demo-client"}})
	if w.rest(); len(w.cluster().Status.Waits) > 0 {
		t.Errorf("the status reports %s", describeStatus(w.cluster()))
	}
	w.removeOldServices()
	w.steps(5)
	if ip := existing[*corev1.Service](w, oldHeadless).Spec.ClusterIP; ip != corev1.ClusterIPNone {
		t.Errorf("the headless Service has the address %s", ip)
	}
}

func TestAliases_RestartedSourceIsReportedAtOnce(t *testing.T) {
	w := beforeTakeover(t, 1)
	w.followTakeover()
	w.removeAdopt()
	w.startSource(w.takeover.current().members...)
	if w.steps(2); w.asked() != v1alpha1.ReasonSourceRunning {
		t.Errorf("the status is %s", describeStatus(w.cluster()))
	}
	w.follow(advice.Follows(t, reasons.StopSourceBehindAlias), func(string) {
		w.stopSource(true, w.takeover.current().members...)
	})
}

// storeRelease stores a revision of the Helm release "shop".
func (w *advised) storeRelease(revision int, hook string) {
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, err := fmt.Fprintf(writer, `{"name":"shop","hooks":[{"name":"job","events":["pre-upgrade"],"manifest":%q}]}`, hook)
	must(err)
	must(writer.Close())
	must(w.store.create(&corev1.Secret{
		Namespace: namespace, Name: fmt.Sprint("sh.helm.release.v1.shop.v", revision),
		Labels: map[string]string{"owner": "helm", "name": "shop", "version": strconv.Itoa(revision)},
		Data:   map[string][]byte{"release": []byte(base64.StdEncoding.EncodeToString(packed.Bytes()))},
	}))
}

func TestAliases_PodNamesWaitForMemberManagers(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		proof func(*testing.T) *advice.Proof
		cause func(*advised, *corev1.Service)
		fix   func(*advised)
	}{
		"a hook of a Helm release": {
			func(t *testing.T) *advice.Proof {
				t.Helper()
				return advice.Follows(t, reasons.RemoveHelmHook)
			},
			func(w *advised, svc *corev1.Service) {
				svc.Labels = map[string]string{chartLabel: chartWithHook}
				svc.Annotations = map[string]string{network.AnnotationHelmRelease: "shop"}
				w.storeRelease(9, `command: [etcdctl, member, remove, "1"]`)
			},
			func(w *advised) { w.storeRelease(10, `command: [etcdctl, member, list]`) },
		},
		"a chart without a release": {
			func(t *testing.T) *advice.Proof {
				t.Helper()
				return advice.Follows(t, reasons.DisablePreUpgradeJob)
			},
			func(_ *advised, svc *corev1.Service) { svc.Labels = map[string]string{chartLabel: chartWithHook} },
			func(w *advised) { w.allowPodNames() },
		},
		"another operator": {
			func(t *testing.T) *advice.Proof {
				t.Helper()
				return advice.Follows(t, reasons.DetachSource)
			},
			func(w *advised, svc *corev1.Service) {
				owner := &corev1.ConfigMap{Namespace: namespace, Name: "rival"}
				must(w.store.create(owner))
				svc.OwnerReferences = []metav1.OwnerReference{
					*metav1.NewControllerRef(owner, corev1.SchemeGroupVersion.WithKind("ConfigMap")),
				}
			},
			func(w *advised) { w.changeOldHeadless(func(svc *corev1.Service) { svc.OwnerReferences = nil }) },
		},
	} {
		t.Run(name+" before the takeover", func(t *testing.T) {
			w, proof := beforeTakeover(t, 1), row.proof(t)
			w.changeOldHeadless(func(svc *corev1.Service) { row.cause(w, svc) })
			w.consentTo(w.takeover.current().id)
			w.asks(proof)
			if w.wait(time.Minute); w.takeover.current().fenced() {
				t.Fatal("the source is fenced")
			}
			row.fix(w)
			w.followTakeover()
			w.recovers(proof)
		})
		t.Run(name+" after the takeover", func(t *testing.T) {
			w := beforeTakeover(t, 1)
			w.followTakeover()
			w.changeOldHeadless(func(svc *corev1.Service) { row.cause(w, svc) })
			w.leads("with it", map[string][]string{oldService: {"Pod demo-0"}, oldHeadless: {"demo-client"}})
			w.follow(row.proof(t), func(string) { row.fix(w) })
			w.leads("without it", map[string][]string{
				oldService: {"Pod demo-0"}, "old-0": {"demo-0"}, "old-1": {"demo-client"}, "old-2": {"demo-client"},
			})
		})
	}
}

func TestAliases_WithoutTakeoverServiceIsSwitchedByUser(t *testing.T) {
	w := atRestWith(t, 1, func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{oldHeadless}}
	})
	deleteNamed(w.world, "Service", oldHeadless)
	must(w.store.create(&corev1.Service{
		Namespace: namespace, Name: oldHeadless,
		Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Selector: map[string]string{"app": "old"}},
	}))
	w.follow(advice.Follows(t, reasons.RemoveOrSwitchAlias), func(text string) {
		var patch []struct{ Value map[string]string }
		must(json.Unmarshal([]byte(strings.Split(text, "'")[1]), &patch))
		w.changeOldHeadless(func(svc *corev1.Service) { svc.Spec.Selector = patch[0].Value })
	})
}

// After a disaster, the same manifest gives a cluster that has taken nothing over.
func TestAliases_PodNamesWithoutTakeover(t *testing.T) {
	w := emptyWorld(t, 3)
	w.takeover = newTakeover(1) // only for the addresses of Services
	w.takeover.aliased, w.takeover.abandoned = true, true
	must(w.store.create(&corev1.Service{
		Namespace: namespace, Name: oldHeadless,
		Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Selector: metadata.VoterSelector(clusterName)},
	}))
	w.apply(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{oldHeadless}, PodNames: []string{"old-0." + oldHeadless}}
	})
	w.follow(advice.Follows(t, reasons.PodNamesWithoutTakeover.Action), func(string) {
		w.leads("while the Service is someone else's", nil)
		deleteNamed(w.world, "Service", oldHeadless)
	})
	w.leads("with the operator's Service", map[string][]string{"old-0": {"demo-0"}})
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService = nil })
	w.leads("without aliases", nil)
}

// rejectSlices refuses the EndpointSlices with an address of the cluster, as OpenShift does without a permission.
func (w *advised) rejectSlices(rejects *bool) {
	w.obstacles.admission = func(obj client.Object) error {
		slice, is := obj.(*discoveryv1.EndpointSlice)
		if *rejects && is && len(slice.Endpoints) > 0 && slice.Endpoints[0].Addresses[0] != dnsProbeAddress {
			return apierrors.NewForbidden(discoveryv1.Resource("endpointslices"), slice.Name, errors.New("address is not allowed"))
		}
		return nil
	}
}

func TestAliases_RejectedSlices(t *testing.T) {
	t.Parallel()
	t.Run("the trial refuses the takeover", func(t *testing.T) {
		w, rejects := beforeTakeover(t, 1), true
		w.rejectSlices(&rejects)
		w.consentTo(w.takeover.current().id)
		proof := advice.Follows(t, reasons.AllowRejectedObject)
		w.asks(proof)
		if w.wait(time.Minute); w.takeover.current().fenced() {
			t.Fatal("the source is fenced")
		}
		rejects = false
		w.followTakeover()
		w.recovers(proof)
	})
	t.Run("after the switch, the status says at once that clients are cut off", func(t *testing.T) {
		w, rejects := beforeTakeover(t, 1), false
		w.rejectSlices(&rejects)
		w.followTakeover()
		rejects = true
		deleteNamed(w.world, "EndpointSlice", clusterName+"."+oldService)
		if w.steps(3); w.asked() != v1alpha1.ReasonClientsCutOff {
			t.Errorf("the status is %s", describeStatus(w.cluster()))
		}
		w.follow(advice.Follows(t, reasons.ClientsCutOff.Action), func(string) { rejects = false })
	})
}

func TestAliases_DNSIgnoresSlices(t *testing.T) {
	w := beforeTakeover(t, 1)
	w.takeover.current().view.Unresolved = true
	w.consentTo(w.takeover.current().id)
	proof := advice.Follows(t, reasons.AvoidHeadlessAliases)
	w.asks(proof)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{oldService}}
	})
	w.followTakeover()
	w.recovers(proof)
	if slices.ContainsFunc(view[*corev1.Service](w.store), func(svc *corev1.Service) bool {
		return svc.Name == metadata.DNSProbeServiceName(clusterName)
	}) {
		t.Error("the Service of the trial is left behind")
	}
}

// The source's members find each other by their Pod names, and the new cluster keeps its other clients meanwhile.
func TestAliases_RollBackReturnsPodNames(t *testing.T) {
	w := beforeTakeover(t, 1)
	w.followTakeover()
	whole := w.routes()
	w.askRollBack(true)
	w.steps(5)
	w.leads("before the source starts", whole)
	w.startSource(w.takeover.current().members[0])
	w.leads("while it has no quorum", map[string][]string{oldService: {"Pod demo-0"}})
	w.askRollBack(false)
	w.stopSource(true, w.takeover.current().members...)
	w.leads("after the rollback is canceled", whole)
}
