package parts

import (
	"fmt"
	"slices"
)

// Suite has the names of tests.
type Suite struct {
	All []string
	// Serial tests need a Kubernetes to themselves. Quiet are those of them that also need the machine.
	Serial, Quiet []string
}

// Select returns a part's tests in the group parallel, serial or quiet. An empty name selects all groups.
func (s Suite) Select(part Part, group string) ([]string, error) {
	if !slices.Contains([]string{"", "parallel", "serial", "quiet"}, group) {
		return nil, fmt.Errorf("%q is no group of tests: use parallel, serial or quiet", group)
	}
	for _, test := range s.Quiet {
		if !slices.Contains(s.Serial, test) {
			return nil, fmt.Errorf("the quiet test %s does not exist, or calls t.Parallel", test)
		}
	}
	var selected []string
	for _, test := range s.All {
		testGroup, inPart := "parallel", part.Has(test)
		switch {
		case slices.Contains(s.Quiet, test):
			testGroup, inPart = "quiet", part.Number == 1 // too few for each part to get one, and an empty run fails
		case slices.Contains(s.Serial, test):
			testGroup = "serial"
		}
		if inPart && (group == "" || group == testGroup) {
			selected = append(selected, test)
		}
	}
	return selected, nil
}
