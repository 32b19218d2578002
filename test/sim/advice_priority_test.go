package sim

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_PriorityClassHeld(t *testing.T) {
	p := poolAtRest(t, zonal("aaa"), 3, together(inMemory, requireNodes))
	p.edit(inPriorityClass("high"))
	p.follow(advice.Follows(t, reasons.PriorityClassHeld.Action), func(string) { nodeIsAdded(p) })
	p.awaitClass()
}

func TestAdvice_ClassAndSeparationMeetFullNode(t *testing.T) {
	for name, fix := range map[string]func(*nodePool){
		"another node is added": nodeIsAdded,
		"the class is changed first": func(p *nodePool) {
			p.edit(removeSeparation)
			p.awaitClass()
			p.edit(requireNodes)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
			p.edit(inPriorityClass("high"), requireNodes)
			p.wait(5 * time.Minute)
			inTurn(nodeIsAdded, newNodeIsFilled)(p)
			p.follow(advice.Follows(t, reasons.AddNodeToSeparate), func(string) {
				p.shows("keep the voters' PriorityClass")
				fix(p)
			})
			p.awaitClass()
		})
	}
}

// demo-0 outranks the other voter on its node, which has room for only one of them to grow.
func TestAdvice_ResizeWouldEvictVoter(t *testing.T) {
	for name, fix := range map[string]func(*nodePool){
		"the requests are lowered": userEdits(takingPercent(45)),
		"another Pod leaves the node": func(p *nodePool) {
			nodeIsAdded(p)
			p.kube.cordon("node-0", true)
			p.deletePods(p.kube.podsOf("node-0")[1].Name)
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := poolAtRest(t, ofSameSize(zonal("aa")), 3, together(inPriorityClass("low"), takingPercent(40)))
			lowClassIsRaised(p)
			p.deletePods("demo-0")
			p.wait(5 * time.Minute)
			p.edit(takingPercent(70))
			p.wait(5 * time.Minute)
			p.follow(advice.Follows(t, reasons.FreeNodeToResize), func(string) {
				p.shows("has no room to resize demo-0, and Kubernetes could evict the voter")
				if got := p.pod("demo-1").Spec.Containers[0].Resources.Requests.Cpu().MilliValue(); got != 5600 {
					t.Errorf("demo-1 has %dm of CPU, although its own node has room", got)
				}
				fix(p)
			})
		})
	}
}

func TestAdvice_PolicyRefusesFormerClass(t *testing.T) {
	p := poolAtRest(t, zonal("abc"), 3, requireZones)
	forbid(p.advised, `admission webhook "policy.example" denied the request: set a class`,
		func(pod *corev1.Pod) bool { return pod.Spec.PriorityClassName == "" })
	inTurn(nodeIsDeleted, userEdits(inPriorityClass("high")))(p)
	p.follow(advice.Follows(t, reasons.PriorityClassHeld.Action), func(string) { nodeIsAdded(p) })
	p.awaitClass()
}

func TestAdvice_LaterDefaultClassHoldsRepair(t *testing.T) {
	p := poolAtRest(t, zonal("abc"), 3, requireZones)
	p.followUnderLaterDefault(advice.Follows(t, reasons.AddNodeBeforeReplacing), nodeHangs)
}

func TestAdvice_LaterDefaultClassHoldsSeparation(t *testing.T) {
	p := poolAtRest(t, zonal("aa"), 3, defaultPlacement)
	p.followUnderLaterDefault(advice.Follows(t, reasons.AddNodeToSeparate), userEdits(requireNodes))
}

// followUnderLaterDefault adds a global default PriorityClass, causes the event, and adds the node that the status asks for.
func (p *nodePool) followUnderLaterDefault(proof *advice.Proof, event func(*nodePool)) {
	p.kube.startAutoscaler(atMinimum)
	inTurn(defaultClassIsAdded, event)(p)
	p.follow(proof, func(string) {
		p.shows("the default PriorityClass is higher")
		nodeIsAdded(p)
	})
	if n := p.seen.faults[voterPreempted]; n > 0 {
		p.t.Errorf("%d voters were preempted", n)
	}
}
