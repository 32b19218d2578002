package process

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// launched is set in the environment of the test's child process.
const launched = "QUORATE_TEST_LAUNCHED"

func TestLaunch_ClosesInheritedFiles(t *testing.T) {
	if os.Getenv(launched) != "" {
		t.Fatal(Launch("{}", []string{"ls", "-l", "/proc/self/fd"}))
	}
	lock, err := os.Create(t.TempDir() + "/lock")
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close() //nolint:errcheck // nothing was written
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env, cmd.ExtraFiles = append(os.Environ(), launched+"=1"), []*os.File{lock}
	output, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(output), " 1 -> ") || strings.Contains(string(output), lock.Name()) {
		t.Errorf("it has these files (%v):\n%s", err, output)
	}
}
