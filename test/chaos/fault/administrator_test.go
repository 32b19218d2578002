package fault

import (
	"strings"
	"testing"
)

func TestFirstChange_FindsCommandInAdvice(t *testing.T) {
	for advice, want := range map[string]string{
		`Remove it: kubectl patch pod demo-1 -n shop --type=merge -p '{"metadata": {"finalizers":null}}'. See the runbook`: `patch|pod|demo-1|-n|shop|--type=merge|-p|{"metadata": {"finalizers":null}}`,
		"Check kubectl describe pod demo-1, then run kubectl -n shop annotate etcdclusters.quorate.dev demo a.b/c=1":       "-n|shop|annotate|etcdclusters.quorate.dev|demo|a.b/c=1",
		"Run kubectl delete pod demo-1 --force and wait":                                                                   "delete|pod|demo-1|--force",
		"Restart it (kubectl delete pod demo-1), or wait":                                                                  "delete|pod|demo-1",
		"Run kubectl logs demo-1 and delete what it names":                                                                 "",
		"Bring the node back": "",
	} {
		if got := strings.Join(firstChange(advice), "|"); got != want {
			t.Errorf("%s: got %s, want %s", advice, got, want)
		}
	}
}
