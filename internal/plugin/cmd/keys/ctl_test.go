package keys

import (
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/cli"
)

func TestCtl_HintsAtDashes(t *testing.T) {
	for line, hints := range map[string]bool{
		"ctl demo get / --prefix": true, "ctl demo endpoint status -w table": true, "env demo etcdctl get / --prefix": true,
		"ctl demo get / --member": false,
	} {
		root := &cobra.Command{}
		root.AddCommand(NewCtlCommand(&cli.Plugin{}), NewEnvCommand(&cli.Plugin{}))
		root.SetOut(io.Discard)
		root.SetErr(io.Discard)
		root.SetArgs(strings.Fields(line))
		if err := root.Execute(); err == nil || strings.Contains(err.Error(), "Put -- before") != hints {
			t.Errorf("%s: got %v, want an error with the hint: %t", line, err, hints)
		}
	}
}

func TestCtl_OnlyKeyCommandsLeaveMembersOut(t *testing.T) {
	for line, want := range map[string]bool{
		"get /": true, "--command-timeout=30s put a b": true, "endpoint status": false, "defrag": false, "role add lock": false,
	} {
		if usesKeys(strings.Fields(line)) != want {
			t.Errorf("%s: want %t", line, want)
		}
	}
}
