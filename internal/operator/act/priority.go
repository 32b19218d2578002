package act

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
)

// priorityTimeout keeps a webhook that hangs from using up the reconcile.
const priorityTimeout = 5 * time.Second

// priorities are the answers to the last dry runs, which were made at this time and for this generation of the spec.
type priorities struct {
	answers    state.Priorities
	at         time.Time
	generation int64
}

// addPriorities sets c.Priorities. The dry runs are repeated whenever a Pod is missing, and otherwise once a minute.
func (e *Executor) addPriorities(ctx context.Context, c *state.Cluster) {
	last := &e.memoryOf(c).priorities
	lacksPod := slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.Pod == nil })
	switch {
	case !member.PriorityMatters(c):
		*last = priorities{}
	case lacksPod, c.Now.Sub(last.at).Abs() >= time.Minute, last.generation != c.Object.Generation:
		*last = priorities{e.dryRunMemberPriorities(ctx, c, last.answers), c.Now, c.Object.Generation}
	}
	c.Priorities = last.answers
}

// dryRunMemberPriorities tries the classes that a member's next Pod could get. It uses the Pod of an additional member,
// because the answer for a name that is taken has no priority. If a dry run fails, the last known priority stays:
// under an exact quota, it fails as soon as the member's Pod exists.
func (e *Executor) dryRunMemberPriorities(
	ctx context.Context, c *state.Cluster, last state.Priorities,
) state.Priorities {
	ctx, cancel := context.WithTimeout(ctx, priorityTimeout)
	defer cancel()
	answers, lowest, slot := state.Priorities{}, c.LowestPriorityVoterPod(""), c.NextFreeSlot()
	extra := state.Member{Name: metadata.MemberName(c.Object.Name, slot), Slot: slot, ID: 1, Learner: true}
	for _, from := range member.WithEachTemplate(c) {
		l := launch.Prepare(from, extra)
		l.Start.Template = ""
		pod, template := buildMemberPod(from.Object, l), member.SpecTemplate(from)
		answers[template] = map[string]state.Priority{}
		state.ClassThatSpares(lowest, member.PriorityClass(from.Object), func(class string) state.Priority {
			p, _ := e.dryRunPriority(ctx, pod, class) // a lasting error is reported when the Pod is created
			if was := last[template][class]; !p.Known && !p.Refused {
				p.Known, p.Value, p.NeverPreempts = was.Known, was.Value, was.NeverPreempts
			}
			answers[template][class] = p
			return p
		})
	}
	return answers
}

// dryRunPriority returns the priority that the Pod would get with this class. A webhook that takes no dry runs leaves
// it unknown, without an error.
func (e *Executor) dryRunPriority(ctx context.Context, pod *corev1.Pod, class string) (state.Priority, error) {
	tried := pod.DeepCopy()
	tried.Spec.PriorityClassName = class
	err := e.Client.Create(ctx, tried, client.DryRunAll)
	switch answer := dryrun.Classify(err); {
	case err == nil:
		return member.AdmittedPriority(tried), nil
	case answer == dryrun.Unsupported:
		return state.Priority{}, nil
	default:
		return state.Priority{Refused: answer == dryrun.Refused, OverQuota: answer == dryrun.OverQuota},
			fmt.Errorf("create %s: %w", kindAndName(pod), err)
	}
}

// capPriority gives a helper Pod a class with which it cannot preempt a voter, and reports whether there is none. It
// fails, and changes nothing, if Kubernetes would not create the Pod with its own class or with the chosen one.
func (e *Executor) capPriority(ctx context.Context, c *state.Cluster, pod *corev1.Pod) (outranks bool, err error) {
	lowest := c.LowestPriorityVoterPod("")
	if lowest == nil {
		return false, nil
	}
	errs := map[string]error{}
	class, spares := state.ClassThatSpares(lowest, pod.Spec.PriorityClassName, func(class string) (p state.Priority) {
		p, errs[class] = e.dryRunPriority(ctx, pod, class)
		return p
	})
	if err := cmp.Or(errs[pod.Spec.PriorityClassName], errs[class]); err != nil {
		return false, err
	}
	pod.Spec.PriorityClassName = class
	return !spares, nil
}
