package workflows

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// startsEtcd matches a line that chooses the etcd of a real server or of a cluster on the local Kubernetes.
	startsEtcd  = regexp.MustCompile(`(?m)^.*(\betcdtest\.\w+|\bscope\.Choose|\bversion|\.changeVersion)\(.*`)
	etcdRelease = regexp.MustCompile(`"(3\.\d+\.\d+)"`)
	realTest    = regexp.MustCompile(`(?m)^//go:build (integration|e2e)\b`)
)

// unpublishedReleases are what tests of a failed image pull ask for.
var unpublishedReleases = []string{"3.6.71", "3.7.50", "3.7.51", "3.7.71"}

// Most of these tests run only in the release check, which would report a deleted module hours later.
func TestRealTests_NameOnlyEtcdThatIsBuilt(t *testing.T) {
	built := builtEtcd(t)
	for _, file := range testFiles(t, "cmd", "controllers", "internal", "test") {
		source := read(t, file)
		if !realTest.MatchString(source) {
			continue
		}
		lines := strings.Join(startsEtcd.FindAllString(source, -1), "\n")
		for _, match := range etcdRelease.FindAllStringSubmatch(lines, -1) {
			if !slices.Contains(built, match[1]) && !slices.Contains(unpublishedReleases, match[1]) {
				t.Errorf("%s needs etcd %s, but hack/tools has only %v", file, match[1], built)
			}
		}
	}
}

func builtEtcd(t *testing.T) (releases []string) {
	t.Helper()
	modules, err := fs.Glob(os.DirFS(top), "hack/tools/etcd-3.*/go.mod")
	if err != nil {
		t.Fatal(err)
	}
	server := regexp.MustCompile(`go\.etcd\.io/etcd/server/v3 v(\S+)`)
	for _, module := range modules {
		if match := server.FindStringSubmatch(read(t, module)); match != nil {
			releases = append(releases, match[1])
		}
	}
	return releases
}

func testFiles(t *testing.T, dirs ...string) (files []string) {
	t.Helper()
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(top), dir, func(path string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(path, "_test.go") {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}
