package etcdtest

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/releases"
)

// Programs returns the directory in $QUORATE_CACHE with etcd, etcdctl and etcdutl of a minor version, such as 3.6, or
// of an exact release. Version 3.4 comes from Debian, and has no etcdutl.
func Programs(t *testing.T, minor string) string {
	t.Helper()
	// Without this check, the test would pass on a developer's machine and fail on a new one.
	if only := os.Getenv("QUORATE_ONLY_ETCD"); only != "" && !slices.Contains(strings.Split(only, ","), minor) {
		t.Fatalf("make test does not build etcd %s: add this test to NEED_MORE_PROGRAMS in hack/make/test.mk", minor)
	}
	cache := os.Getenv("QUORATE_CACHE")
	if cache == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			t.Fatal(err)
		}
		cache = filepath.Join(home, ".cache", "quorate")
	}
	if minor == "3.4" {
		dir := filepath.Join(cache, "tools", "etcd-3.4-debian", "usr", "bin")
		version, err := exec.Command(filepath.Join(dir, "etcd"), "--version").Output()
		if err != nil || !strings.Contains(string(version), "Version: 3.4.") {
			t.Fatalf("no etcd 3.4 in %s (%v): delete any other version there, and run make test-all", dir, err)
		}
		return dir
	}
	release := cmp.Or(releases.Of(minor), minor)
	found, _ := filepath.Glob(filepath.Join(cache, "etcd-v"+release+"-*", "etcdutl")) // the pattern is well formed
	if len(found) == 0 {
		t.Fatalf("no etcd %s in %s: run make kube-build, or set QUORATE_CACHE", release, cache)
	}
	return filepath.Dir(slices.Max(found))
}
