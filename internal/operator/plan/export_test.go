package plan

import "strings"

// ClassNames lists the classes of steps in a set, by their names in the code.
func ClassNames(set class) string {
	if set == everything {
		return "everything"
	}
	var list []string
	for _, c := range []struct {
		class class
		name  string
	}{
		{membership, "membership"}, {creation, "creation"}, {revival, "revival"},
		{cleanup, "cleanup"}, {caRotation, "caRotation"}, {leadership, "leadership"},
	} {
		if set&c.class != 0 {
			list = append(list, c.name)
		}
	}
	return strings.Join(list, "+")
}
