package cluster

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/test/chaos/history"
)

func TestCheckRaftVoters(t *testing.T) {
	line := func(second int, configuration string) string {
		return fmt.Sprintf(`2026-01-01T00:00:0%dZ stderr F {"logger":"raft","msg":"ff switched to configuration %s"}`+"\n",
			second, configuration)
	}
	look := history.Look{Members: []history.Member{{Name: "demo-0", ID: 255, Pod: "uid image"}, {Name: "demo-1", ID: 171}}}
	for name, tc := range map[string]struct {
		log    string
		agrees bool
	}{
		"the last line counts":       {line(1, "voters=(255)") + line(2, "voters=(171 255)"), true},
		"an old file is read again":  {line(2, "voters=(171 255)") + line(1, "voters=(255)"), true},
		"hexadecimal":                {line(1, "voters=(0ab ff)"), true},
		"a forgotten member":         {line(1, "voters=(171 255)") + line(2, "voters=(255)"), false},
		"a forgotten promotion":      {line(1, "voters=(255) learners=(171)"), false},
		"a forgotten removal":        {line(1, "voters=(7 171 255)"), false},
		"an empty log is no verdict": {"", false},
	} {
		t.Run(name, func(t *testing.T) {
			c := New(nil, "")
			c.noteVoters("uid", []byte(tc.log))
			if err := c.CheckRaftVoters(look); (err == nil) != tc.agrees {
				t.Errorf("got the error %v", err)
			}
		})
	}
}
