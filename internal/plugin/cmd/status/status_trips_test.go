package status

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/plugin/cli/clitest"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/test/kubetest"
)

func TestRead_TheOnlyClusterCostsNoMoreThanANamedOne(t *testing.T) {
	for _, name := range []string{"demo", ""} {
		synctest.Test(t, func(t *testing.T) {
			p, began := clitest.Distant(t, kubetest.New(t, clitest.Demo()), ""), time.Now()
			scope := gather.Scope{Namespace: "shop", Name: name, Focus: true}
			_, err := read(t.Context(), p, &scope)
			if trips := time.Since(began) / clitest.RoundTrip; err != nil || trips != 2 || scope.Name != "demo" {
				t.Errorf("with the name %q: read %q in %d round trips, error %v; want demo in 2", name, scope.Name, trips, err)
			}
		})
	}
}
