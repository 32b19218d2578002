//go:build integration

package plan

import (
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
)

// gone are words that a minor does not use any more, or not yet.
var gone = map[string][]string{
	"3.5": {
		"is out of range [prevapplying(", "non-freelist page: ", "free page id: ", "etcdserver.recoversnapshot(",
		"go.etcd.io/bbolt.(*tx).recursivelycheckbucket(",
	},
	"3.6": {"wal: crc mismatch"},
	"3.7": {"wal: crc mismatch"},
}

// What etcd says of damaged data is known by its words only: each has to stand in the source of the servers that
// clusters in tests run (hack/tools).
func TestWordsAboutDamagedDataAreEtcdsOwn(t *testing.T) {
	for minor, absent := range gone {
		t.Run("etcd "+minor, func(t *testing.T) {
			source := etcdSource(t, filepath.Join("..", "..", "..", "hack", "tools", "etcd-"+minor))
			for _, words := range slices.Concat(damaged, opening, []string{state.DiffersFromPeers}) {
				if says := saysItself(source, words); says == slices.Contains(absent, words) {
					t.Errorf("etcd %s says %q: %t, want %t", minor, words, says, !says)
				}
			}
		})
	}
}

// saysItself reports whether the source, in lower case, has the words, of a message with its error or of a trace.
func saysItself(source, words string) bool {
	if function, is := strings.CutSuffix(words, "("); is && strings.Contains(words, ".") {
		return strings.Contains(source, declaration(function))
	}
	for part := range strings.SplitSeq(words, `"error":"`) {
		if !strings.Contains(source, strings.Trim(part, `",`)) {
			return false
		}
	}
	return true
}

// declaration of a function as a trace names it, such as "bbolt.(*tx).check", without what its receiver is called.
func declaration(function string) string {
	name := function[strings.LastIndex(function, ".")+1:]
	if _, method, is := strings.Cut(function, "(*"); is {
		receiver, _, _ := strings.Cut(method, ")")
		return " *" + receiver + ") " + name + "("
	}
	return "func " + name + "("
}

// etcdSource is all that etcd, its raft and its database consist of, in the versions that the module requires, in lower
// case.
func etcdSource(t *testing.T, module string) string {
	t.Helper()
	cmd := exec.Command("go", "list", "-m", "-e", "-f", "{{if not .Error}}{{.Dir}}{{end}}", // without what a minor does not use
		"go.etcd.io/etcd/server/v3", "go.etcd.io/etcd/raft/v3", "go.etcd.io/raft/v3", "go.etcd.io/bbolt")
	cmd.Dir = module
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("listing the modules of %s: %v", module, err)
	}
	all := strings.Builder{}
	all.WriteString(io.ErrUnexpectedEOF.Error())
	for _, dir := range strings.Fields(string(out)) {
		readGo(t, dir, &all)
	}
	return strings.ToLower(all.String())
}

func readGo(t *testing.T, dir string, into *strings.Builder) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		content, err := os.ReadFile(path)
		into.Write(content)
		return err
	})
	if err != nil {
		t.Fatalf("reading the source in %s: %v", dir, err)
	}
}
