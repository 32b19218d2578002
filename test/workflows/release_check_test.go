package workflows

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const partsFile = "hack/releasecheck/parts.txt"

func partNames(t *testing.T) []string {
	t.Helper()
	return regexp.MustCompile(`(?m)^[^#\s]+`).FindAllString(read(t, partsFile), -1)
}

func TestReleaseCheck_EveryPartHasAJob(t *testing.T) {
	jobs := readWorkflow(t, "release-check.yaml").Jobs["part"].Strategy.Matrix["part"]
	if parts := partNames(t); !slices.Equal(jobs, parts) {
		t.Errorf("release-check.yaml runs %v, but %s lists %v", jobs, partsFile, parts)
	}
}

func TestReleaseCheck_EveryPartIsInTheManual(t *testing.T) {
	page := read(t, "docs/develop/release.md")
	for _, name := range partNames(t) {
		if !strings.Contains(page, "`"+name+"`") {
			t.Errorf("docs/develop/release.md does not describe the part %s", name)
		}
	}
}

func TestReleaseCheck_PartsGetNoVariableThatNarrowsThem(t *testing.T) {
	dir := t.TempDir()
	parts := filepath.Join(dir, "parts.txt")
	probe := `probe echo "[${MAKEFLAGS-}${ARGS-}${PART-}${MUTANTS-}${PROVIDER-}${KUBERNETES-}${SIM_RUNS-}] $TIMEOUT_SCALE $SEED"`
	if err := os.WriteFile(parts, []byte(probe+"\nother false\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SIM_RUNS", "1")
	output := runMake(t, "--keep-going", "release-check", "PARTS=probe", "ARGS=-parts="+parts+" -dir="+dir,
		"PART=1/3", "MUTANTS=no", "PROVIDER=current", "KUBERNETES=1.31", "TIMEOUT_SCALE=2", "SEED=5")
	if !strings.Contains(output, "  [] 2 5\n") {
		t.Errorf("the part must get only TIMEOUT_SCALE and SEED:\n%s", output)
	}
}

// docs/evaluation.md relies on these.
func TestNight_ChecksWhatTheManualClaims(t *testing.T) {
	night := readWorkflow(t, "night.yaml")
	if night.Jobs["release-check"].Uses != "./.github/workflows/release-check.yaml" {
		t.Fatal("night.yaml does not call release-check.yaml")
	}
	commands := strings.Join(night.Jobs["test"].Strategy.Matrix["command"], "\n") + "\n" + read(t, partsFile)
	for _, command := range []string{
		"make e2e KUBERNETES=1.31", "make e2e IP_FAMILY=ipv6", "make e2e TEST_ETCD=3.6", "make test-all TEST_ETCD=3.6",
		"make govulncheck TOOLCHAIN=release",
		"make e2e-full", // with PART or ARGS, it would not check the permissions
	} {
		if !strings.Contains(commands, command+"\n") {
			t.Errorf("no nightly job runs %s", command)
		}
	}
}
