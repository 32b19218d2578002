package cli

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestProgress_ReportsEachEventOnce(t *testing.T) {
	var said strings.Builder
	told := Progress{Out: &said, since: viewtest.Now, Seen: map[string]bool{}}
	c := view.Build(*viewtest.In("upgrading")).Clusters[0]
	told.report(c, viewtest.Now, false) // the status describes the previous spec
	if said.Len() > 0 {
		t.Errorf("before the operator has seen the edit it says:\n%s", &said)
	}
	told.report(c, viewtest.Now, true)
	c.Recent = []view.Happening{
		{Time: viewtest.Now, Message: c.Message}, {Time: viewtest.Now.Add(-1), Message: "before the change"},
	}
	told.report(c, viewtest.Now, true)
	if want := "03:01:12 CET  " + c.Message + "\n"; said.String() != want {
		t.Errorf("it says:\n%swant:\n%s", &said, want)
	}
}
