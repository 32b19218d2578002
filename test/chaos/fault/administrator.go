package fault

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/framework"
)

// steadyTime is how long a cluster must stay recovered before the administrator believes it.
const steadyTime = 5 * time.Second

// manualAction is something that the administrator does if the status has these words.
type manualAction struct {
	words *regexp.Regexp
	name  string
	do    func(context.Context) error
}

// attend plays an administrator who knows only the status. They do nothing until ActionRequired is True, then do one
// thing that the status names, and wait for the result. It only records: the judge decides whether that was in time.
func (s *scene) attend(ctx context.Context) {
	s.record.Deadline = s.length
	end, harmed := s.record.From+s.length, time.Duration(0)
	for s.Now() < end+2*steadyTime && cluster.Sleep(ctx, time.Second/2) {
		look := s.Look()
		if !look.Recovered() {
			harmed = look.At
		} else if harmed > 0 && look.At > harmed+steadyTime {
			break
		}
		if r := s.record.Remedy; look.ActionRequired() && (r == nil || r.Done == "") && s.follow(ctx) {
			end = s.record.Remedy.At + history.RemedyTime
		}
	}
	s.record.Status = framework.ShortStatus(&s.Objects().Cluster)
}

// follow does the first thing that the status asks for, and reports whether it found one.
func (s *scene) follow(ctx context.Context) bool {
	for _, advice := range adviceOf(&s.Objects().Cluster) {
		remedy := &history.Remedy{At: s.Now(), Advice: advice}
		s.record.Remedy = remedy
		if action := s.understand(advice); action != nil {
			remedy.Done = action.name
			if err := action.do(ctx); err != nil {
				remedy.Error = err.Error()
			}
			return true
		}
	}
	return false
}

// adviceOf returns the full text of each wait that requires action.
func adviceOf(obj *v1alpha1.EtcdCluster) []string {
	var advice []string
	for _, w := range obj.Status.Waits {
		if ptr.Deref(w.ActionRequired, false) {
			advice = append(advice, w.Reason+": "+w.Message+". "+ptr.Deref(w.Action, ""))
		}
	}
	return advice
}

// understand returns the first thing in the advice that the administrator can do: an edit that it describes, or a
// command. It returns nil if there is neither.
func (s *scene) understand(advice string) *manualAction {
	described, _, _ := strings.Cut(advice, "kubectl ")
	if i := slices.IndexFunc(s.manual, func(a manualAction) bool { return a.words.MatchString(described) }); i >= 0 {
		return &s.manual[i]
	}
	if args := firstChange(s.withoutPlugin(advice)); args != nil {
		return &manualAction{name: "kubectl " + framework.CommandLine(args), do: func(ctx context.Context) error {
			_, err := s.Run(ctx, s.Kubectl(append(args, "--request-timeout=30s")...)...)
			return err
		}}
	}
	return nil
}

// withoutPlugin replaces kubectl quorate replace by the annotation that it sets.
func (s *scene) withoutPlugin(advice string) string {
	for _, m := range s.Objects().Cluster.Status.Members {
		advice = strings.ReplaceAll(advice, "quorate replace "+cluster.Name+" "+m.Name, "annotate --overwrite "+
			"etcdclusters.quorate.dev "+cluster.Name+" "+v1alpha1.AnnotationReplaceMember+"="+ptr.Deref(m.ID, ""))
	}
	return advice
}

var (
	// commandWord is the next argument of a command inside a sentence, and the punctuation that ends the command.
	commandWord = regexp.MustCompile(`^ ((?:'[^']*'|[^\s'])+?)([.,;:)` + "`" + `]*)(?:\s|$)`)
	// prose are words at which a sentence continues after a command.
	prose = []string{"and", "or", "then", "if", "to"}
	// changing are the verbs of kubectl that can fix something. The others only show what is wrong.
	changing = []string{"annotate", "delete", "label", "patch", "scale", "taint", "uncordon"}
)

// firstChange returns the arguments of the first kubectl command in a text that changes something.
func firstChange(text string) []string {
	for _, rest := range strings.Split(text, "kubectl")[1:] {
		var args []string
		for m := commandWord.FindStringSubmatch(rest); m != nil && !slices.Contains(prose, m[1]); {
			args, rest = append(args, strings.ReplaceAll(m[1], "'", "")), rest[1+len(m[1]):]
			m = commandWord.FindStringSubmatch(rest) // punctuation does not match
		}
		if slices.ContainsFunc(args, func(arg string) bool { return slices.Contains(changing, arg) }) {
			return args
		}
	}
	return nil
}
