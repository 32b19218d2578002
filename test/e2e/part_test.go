//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/quorate/quorate/test/framework/parts"
)

const (
	// partVariable selects a part of the tests, as in 2/3.
	partVariable = "QUORATE_E2E_PART"
	// groupVariable selects only the "parallel", "serial" or "quiet" tests.
	groupVariable = "QUORATE_E2E_GROUP"
)

// quietTests measure something that load on the machine changes. make e2e-full runs them after all others.
var quietTests = []string{
	"TestKubelet_RetriesMountWithoutBackoff",
	"TestKubernetesOnTop_MissesNothingUnderFaults",
	"TestOperator_WritesNothingAtRest",
	"TestRollout_DNSCacheCutsNoMemberOff",
	"TestUser_DeletedDuringBatchLosesAccessAtOnce",
	"TestUser_NotReadyAfterRestoreBeforeEtcdHasIt",
}

// selectTests sets -run to the part and the group that the environment asks for. An explicit -run wins.
func selectTests() error {
	part, err := parts.Parse(os.Getenv(partVariable))
	if err != nil || valueOf("test.run") != "" {
		return err
	}
	tests, err := listTests("^Test")
	if err != nil {
		return err
	}
	serial, err := parts.Serial(".")
	if err != nil {
		return err
	}
	selected, err := parts.Suite{All: tests, Serial: serial, Quiet: quietTests}.Select(part, os.Getenv(groupVariable))
	if err != nil {
		return err
	}
	set("test.run", parts.Pattern(selected))
	return nil
}

// listTests returns the tests that match. Only the test binary knows which ones its build tags have included.
func listTests(pattern string) ([]string, error) {
	list, err := exec.Command(os.Args[0], "-test.list="+pattern).Output()
	if err != nil {
		return nil, fmt.Errorf("list the tests: %w", err)
	}
	return strings.Fields(string(list)), nil
}

func valueOf(name string) string { return flag.Lookup(name).Value.String() }

// set gives a flag of package testing a value.
func set(name, value string) {
	if err := flag.Set(name, value); err != nil {
		panic(err) // the flag exists
	}
}
