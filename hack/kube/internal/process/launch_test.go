package process

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
)

// launched is set in the environment of the test's child process.
const launched = "QUORATE_TEST_LAUNCHED"

// TestMain stands in for the subcommand that Start runs.
func TestMain(m *testing.M) {
	if len(os.Args) > 3 && os.Args[1] == LaunchCommand {
		runtime.GC() // an unlocked goroutine often resumes on another thread
		log.Fatal(Launch(os.Args[2], os.Args[3:]))
	}
	m.Run()
}

func TestLaunch_ProcessNeverSeemsEnded(t *testing.T) {
	table := Table{Records: t.TempDir(), Logs: t.TempDir()}
	for range 50 {
		h, err := table.Start(Spec{Name: "sleeper", Argv: []string{"sleep", "60"}})
		if err != nil {
			t.Fatal(err)
		}
		alive := true
		for name := ""; alive && name != "sleep\n"; alive = h.Alive() {
			content, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", h.PID)) // Alive reports a process that is gone
			name = string(content)
		}
		if err := h.Kill(120); err != nil {
			t.Fatal(err)
		}
		if !alive {
			t.Fatalf("the process seemed to have ended while it became the program: %s", logTail(h.Log, 10))
		}
	}
}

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
