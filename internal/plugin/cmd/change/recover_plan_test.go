package change

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

func TestRecover_PrintsThePlanOnce(t *testing.T) {
	const choice = "To keep demo-0, run this command"
	for _, source := range []string{"", "demo-0"} {
		c := lost()
		loss := c.Status.QuorumLoss
		loss.Source, loss.Plan = nil, []string{choice}
		loss.Sources = []v1alpha1.RecoverySource{{Name: "demo-0", State: v1alpha1.SourceDisputed, ID: new("bbbbbbbbbbbbbbbb")}}
		p, said := clitest.New(t, c, "demo-2\nbbbbbbbbbbbbbbbb\n")
		err := recoverCluster(t.Context(), p, recoverOptions{ChangeOptions: noWait, source: source}, "demo")
		if (err != nil) != (source == "") || strings.Count(said.String(), choice) != 1 {
			t.Errorf("with the source %q, the error is %v after:\n%s", source, err, said)
		}
	}
}
