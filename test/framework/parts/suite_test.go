package parts

import (
	"slices"
	"strings"
	"testing"
)

func TestSelect_EachTestRunsOnce(t *testing.T) {
	all := strings.Fields("a b c d e f g h i")
	suite := Suite{All: all, Serial: all[3:], Quiet: all[6:]}
	for group, want := range map[string][]string{"": all, "parallel": all[:3], "serial": all[3:6], "quiet": all[6:]} {
		var got []string
		for number := 1; number <= 3; number++ {
			selected, err := suite.Select(Part{number, 3}, group)
			if err != nil {
				t.Fatal(err)
			}
			if group == "quiet" && number > 1 && len(selected) > 0 {
				t.Errorf("part %d has the quiet tests %v, but make runs them only in the first", number, selected)
			}
			got = append(got, selected...)
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("group %q has %v, want %v", group, got, want)
		}
	}
}

func TestSelect_BadInput(t *testing.T) {
	if _, err := (Suite{}).Select(Part{1, 1}, "loud"); err == nil {
		t.Error("an unknown group is accepted")
	}
	if _, err := (Suite{Quiet: []string{"renamed"}}).Select(Part{1, 1}, ""); err == nil {
		t.Error("an unknown quiet test is accepted")
	}
}
