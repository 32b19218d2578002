//go:build integration

package sim

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/integration"
	marks "github.com/quorate/quorate/test/verdict"
)

// The namespaces differ in their PodDisruptionBudget for three voters. No controller updates its status.
const (
	// looseBudget allows three disruptions, so the scheduler ranks victims as if there were no budget.
	looseBudget = "loose-budget"
	// usualBudget allows one disruption, and exhaustedBudget none.
	usualBudget     = "usual-budget"
	exhaustedBudget = "exhausted-budget"
)

// anyNode is the name of the PVC whose volume every node can attach. The other PVCs are named after a zone or a node.
const anyNode = "any-node"

// controlPlane is a real kube-apiserver and kube-scheduler. Its nodes have no kubelets, so a deleted Pod stays.
type controlPlane struct {
	client client.Client
	// reports has a *schedulerReport for each Pod's UID and extender call.
	reports sync.Map
	// scenes counts the scenes that were loaded. hasDefault is whether the class "default" is the global default.
	scenes     int
	hasDefault bool
}

// schedulerReport is the part of an extender's arguments that shows the scheduler's findings
// (k8s.io/kube-scheduler, extender/v1/types.go).
type schedulerReport struct {
	Pod *corev1.Pod
	// NodeNames have passed all filters.
	NodeNames []string
	// NodeNameToMetaVictims has the Pods that would be preempted, for each node on which that makes room.
	NodeNameToMetaVictims map[string]struct{ Pods []struct{ UID types.UID } }
}

func startControlPlane(t *testing.T) *controlPlane {
	t.Helper()
	server, err := integration.StartAPIServer(func(plane *envtest.ControlPlane) {
		// That plugin taints each new node as not ready, and no node controller would remove the taint.
		plane.GetAPIServer().Configure().Append("disable-admission-plugins", "TaintNodesByCondition")
	})
	noError(t, err)
	t.Cleanup(func() { noError(t, server.Stop()) })
	p := &controlPlane{client: server.Client}
	// The scheduler lists these objects before its first decision.
	for name, value := range map[string]int32{"negative": -5, "low": 10, "default": 100, "high": 1000} {
		p.create(t, &schedulingv1.PriorityClass{Name: name, Value: value})
	}
	for name, allowed := range map[string]int32{looseBudget: 3, usualBudget: 1, exhaustedBudget: 0} {
		p.createNamespace(t, name, allowed)
	}
	kubeconfig, err := server.Kubeconfig()
	noError(t, err)
	p.startScheduler(t, string(kubeconfig))
	return p
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (p *controlPlane) create(t *testing.T, obj client.Object) {
	t.Helper()
	noError(t, p.client.Create(t.Context(), obj))
}

func (p *controlPlane) createNamespace(t *testing.T, name string, disruptionsAllowed int32) {
	t.Helper()
	p.create(t, &corev1.Namespace{Name: name})
	owner := &v1alpha1.EtcdCluster{Namespace: name, Name: clusterName, UID: "uid"}
	pdb := network.PDB(owner, int(3-disruptionsAllowed))
	p.create(t, pdb)
	pdb.Status = policyv1.PodDisruptionBudgetStatus{ObservedGeneration: 1, DisruptionsAllowed: disruptionsAllowed}
	noError(t, p.client.Status().Update(t.Context(), pdb))

	p.createVolume(t, name, anyNode, nil)
	for i, zone := range []string{"a", "b", "c"} {
		node := fmt.Sprintf("node-%d", i)
		p.createVolume(t, name, zone, &corev1.VolumeNodeAffinity{Required: onLabel(zoneLabel, zone)})
		p.createVolume(t, name, node, &corev1.VolumeNodeAffinity{Required: onHost(node)})
	}
}

// createVolume creates a PVC and the PersistentVolume that is bound to it.
func (p *controlPlane) createVolume(t *testing.T, namespace, name string, nodes *corev1.VolumeNodeAffinity) {
	t.Helper()
	size := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	modes := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	pv := &corev1.PersistentVolume{Name: namespace + "-" + name, Spec: corev1.PersistentVolumeSpec{
		Capacity: size, AccessModes: modes, NodeAffinity: nodes,
		PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/data"}},
	}}
	p.create(t, pv)
	p.create(t, &corev1.PersistentVolumeClaim{
		Namespace: namespace, Name: name, Annotations: map[string]string{"pv.kubernetes.io/bind-completed": "yes"},
		Spec: corev1.PersistentVolumeClaimSpec{
			VolumeName: pv.Name, AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: size},
		},
	})
}

// schedulerConfig has the default plugins. A Pod shows only the node that the scheduler chose, but an extender is also
// told the alternatives.
const schedulerConfig = `
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: %q, qps: 1000, burst: 1000}
leaderElection: {leaderElect: false}
extenders:
- {urlPrefix: %q, filterVerb: filter, preemptVerb: preempt, nodeCacheCapable: true, httpTimeout: 3m}
`

func (p *controlPlane) startScheduler(t *testing.T, kubeconfig string) {
	t.Helper()
	extender := httptest.NewServer(http.HandlerFunc(p.recordReport))
	t.Cleanup(extender.Close)
	dir := t.TempDir()
	kubeconfigPath, configPath := filepath.Join(dir, "kubeconfig"), filepath.Join(dir, "config.yaml")
	write(t, kubeconfigPath, kubeconfig)
	write(t, configPath, fmt.Sprintf(schedulerConfig, kubeconfigPath, extender.URL))
	program, err := integration.FindScheduler()
	noError(t, err)
	scheduler, err := etcdtest.StartProcess(program, nil, "--config="+configPath, "--secure-port=0")
	noError(t, err)
	t.Cleanup(func() {
		if _, exited := scheduler.Exited(); exited {
			marks.Diagnose(t, "kube-scheduler has exited:\n%s", scheduler.Log())
		}
		scheduler.Kill()
	})
}

// recordReport is the extender. It keeps the scheduler's first report, and vetoes nothing: the results of both calls
// have the same fields as their arguments.
func (p *controlPlane) recordReport(w http.ResponseWriter, r *http.Request) {
	var report schedulerReport
	body, err := io.ReadAll(r.Body)
	if err == nil {
		err = json.Unmarshal(body, &report)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	p.reports.LoadOrStore(string(report.Pod.UID)+r.URL.Path, &report)
	_, _ = w.Write(body) // the scheduler reports a failed call in the Pod's status
}

// reportOn returns what the extender's call was told about the Pod. The scheduler skips a call if it has found no node.
func (p *controlPlane) reportOn(pod *corev1.Pod, call string) *schedulerReport {
	stored, _ := p.reports.Load(string(pod.UID) + "/" + call)
	if report, called := stored.(*schedulerReport); called {
		return report
	}
	return &schedulerReport{}
}
