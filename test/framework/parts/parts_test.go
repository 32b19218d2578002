package parts

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

func TestParse_Fraction(t *testing.T) {
	for text, want := range map[string]Part{"": {1, 1}, "1/1": {1, 1}, "2/3": {2, 3}} {
		if got, err := Parse(text); err != nil || got != want {
			t.Errorf("%q is read as %v (%v), want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"2", "0/3", "4/3", "-1/3", "2/3/4", "02/3", "second"} {
		if got, err := Parse(text); err == nil {
			t.Errorf("%q is read as %v, want a refusal", text, got)
		}
	}
}

func TestPart_EveryTestBelongsToOne(t *testing.T) {
	var tests []string
	for i := range 120 {
		tests = append(tests, fmt.Sprintf("TestNumber%d", i))
	}
	runs := map[string]int{}
	for number := 1; number <= 3; number++ {
		share := slices.DeleteFunc(slices.Clone(tests), func(test string) bool { return !(Part{number, 3}).Has(test) })
		if len(share) < 20 {
			t.Errorf("part %d has only %d of %d tests", number, len(share), len(tests))
		}
		pattern := regexp.MustCompile(Pattern(share))
		for _, test := range tests {
			if pattern.MatchString(test) {
				runs[test]++
			}
		}
	}
	for _, test := range tests {
		if runs[test] != 1 {
			t.Errorf("%s runs in %d parts, want 1", test, runs[test])
		}
	}
}

func TestSerial_OnlyTheTestsOwnCallCounts(t *testing.T) {
	const source = `package p
func TestParallel(t *testing.T) { t.Parallel() }
func TestSerial(t *testing.T) { run(t) }
func TestParallelSubtests(t *testing.T) { t.Run("a", func(t *testing.T) { t.Parallel() }) }
func run(t *testing.T) {}
`
	dir := t.TempDir()
	if _, err := Serial(dir); err == nil {
		t.Error("a directory without tests is accepted")
	}
	if err := os.WriteFile(filepath.Join(dir, "p_test.go"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := Serial(dir)
	if want := []string{"TestSerial", "TestParallelSubtests"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v (%v), want %v", got, err, want)
	}
}
