package reasons

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func TestShellQuote_BashReadsTheSameBytes(t *testing.T) {
	t.Parallel()
	words := rapid.SliceOfN(rapid.SampledFrom([]string{
		"a", "/", "=", " ", "'", `"`, `\`, "!", "$", "${IFS}", "`", ";", "&", "*", "~", "#", "\n", "\x1b", "\xff", "é", "\u202e",
	}), 0, 8)
	script, want := `printf '%s\0'`, ""
	for seed := range 300 {
		word := strings.Join(words.Example(seed), "")
		script, want = script+" "+ShellQuote(word), want+word+"\x00"
	}
	bash := exec.CommandContext(t.Context(), "bash")
	bash.Dir, bash.Stdin = t.TempDir(), strings.NewReader(script)
	got, err := bash.Output()
	if diff := cmp.Diff(strings.Split(want, "\x00"), strings.Split(string(got), "\x00")); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}
