package reasons

import "testing"

func TestForHelper_OOMKillNamesThePod(t *testing.T) {
	for limit, want := range map[int64]string{
		0:       "the Pod was OOM-killed because its node ran out of memory",
		1 << 30: "the Pod was OOM-killed at its memory limit of 1Gi",
	} {
		if got := ForHelper(new(OOMKill(limit)), "demo").Message; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
