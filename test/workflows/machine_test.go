package workflows

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Each case replaces one program, and Go fails if anything gets as far as using it.
func TestMake_RefusesAnUnfitMachineAtOnce(t *testing.T) {
	for _, c := range []struct{ target, program, script, want string }{
		{"test", "uname", "echo Darwin", "make unit"},
		{"demo", "uname", "echo Darwin", "PROVIDER=current"},
		{"demo", "id", "echo 1000", "needs Linux and root"},
		{"demo", "unshare", "exit 1", "unprivileged container"},
	} {
		dir := t.TempDir()
		programs := map[string]string{
			"uname": "echo Linux", "id": "echo 0", "apt-get": "exit 1",
			"go": `[ "$1" = env ] || { echo "go $* was run" >&2; exit 1; }`,
		}
		programs[c.program] = c.script
		for name, script := range programs {
			if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		cmd := exec.CommandContext(t.Context(), "make", "-C", "../..", c.target, "PROVIDER=", "WHAT=")
		cmd.Env = append(os.Environ(), "MAKEFLAGS=", "PATH="+dir+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		if err == nil || !strings.Contains(string(out), c.want) || strings.Contains(string(out), "was run") {
			t.Errorf("make %s, where %s does %q: %v\n%s", c.target, c.program, c.script, err, out)
		}
	}
}
