package status

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

func TestJoinMessages_RepeatsNoSentence(t *testing.T) {
	wait := func(message string) reasons.Problem { return reasons.Wait(v1alpha1.ReasonRollingOut, message) }
	for want, problems := range map[string]reasons.Problems{
		"demo-0 is stopping. the upgrade is waiting": {
			wait("demo-0 is stopping"), wait("the upgrade is waiting: demo-0 is stopping"),
		},
		"demo-2 will be replaced; then demo-0. The certificates are not ready yet": {
			wait("demo-2 will be replaced; then demo-0"),
			wait("demo-2 will be replaced").Then("The certificates are not ready yet"),
		},
		"demo-1 is down. It will be replaced. demo-2 is down. It will be replaced": {
			wait("demo-1 is down").Then("It will be replaced"), wait("demo-2 is down").Then("It will be replaced"),
		},
	} {
		if got := joinMessages(nil, problems); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
