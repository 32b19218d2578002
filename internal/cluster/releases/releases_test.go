package releases

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestIsSupported(t *testing.T) {
	for release, want := range map[string]bool{
		"3.5.32": true, "3.6.14": true, "3.7.10": true,
		"": false, "3": false, "3.6": false, "3.4.40": false, "3.60.1": false, "v3.6.16": false, "2.3.7": false,
	} {
		if got := IsSupported(release); got != want {
			t.Errorf("IsSupported(%q) is %t, want %t", release, got, want)
		}
	}
}

// A sample only suggests a pin. Otherwise, applying a newer copy of it would upgrade a running cluster.
func TestDefault_SuggestedInSamples(t *testing.T) {
	files, _ := filepath.Glob("../../../config/samples/*.yaml") // the pattern is well formed
	pins := 0
	for _, file := range append(files, "../../../config/samples/platform/base/cluster.yaml") {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, pin := range regexp.MustCompile(`(# )?version: (3\.\S+)`).FindAllStringSubmatch(string(content), -1) {
			if pins++; pin[1] == "" || pin[2] != Default {
				t.Errorf("%s has %q, want a comment with %s", file, pin[0], Default)
			}
		}
	}
	if pins == 0 {
		t.Error("no sample suggests a version")
	}
}

// An older etcd may be unable to read the backups of a cluster with the default version.
func TestDefault_RunsTheSampleRestoreTest(t *testing.T) {
	content, err := os.ReadFile("../../../config/samples/verify_backup.yaml")
	if want := regexp.MustCompile(`/etcd:v` + Default + `\s`); err != nil || !want.Match(content) {
		t.Errorf("the sample does not run etcd %s: %v", Default, err)
	}
}
