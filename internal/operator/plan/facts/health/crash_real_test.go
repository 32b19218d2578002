//go:build integration

package health

import (
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/cluster/state"
)

// gone are the phrases that a minor no longer uses, or does not use yet.
var gone = map[string][]string{
	"3.5": {
		"is out of range [prevapplying(", "non-freelist page: ", "free page id: ", "etcdserver.recoversnapshot(",
		"go.etcd.io/bbolt.(*tx).recursivelycheckbucket(",
	},
	"3.6": {"wal: crc mismatch"},
	"3.7": {"wal: crc mismatch"},
}

// Damaged data is recognized only by etcd's messages, so each must occur in the source of the etcd releases that tests run
// (hack/tools).
func TestDamagedData_MessagesInEtcdSource(t *testing.T) {
	for minor, absent := range gone {
		t.Run("etcd "+minor, func(t *testing.T) {
			source := etcdSource(t, filepath.Join("..", "..", "..", "..", "..", "hack", "tools", "etcd-"+minor))
			errors := slices.AppendSeq(slices.Collect(maps.Keys(damageErrors)), maps.Values(damageErrors))
			for _, words := range slices.Concat(damageMessages, errors, damageFrames, []string{state.DiffersFromPeers}) {
				if says := saysItself(source, words); says == slices.Contains(absent, words) {
					t.Errorf("the source of etcd %s contains %q: %t, want %t", minor, words, says, !says)
				}
			}
		})
	}
}

// saysItself reports whether the lowercased source contains the words of a log message or a stack trace.
func saysItself(source, words string) bool {
	if function, is := strings.CutSuffix(words, "("); is && strings.Contains(words, ".") {
		return strings.Contains(source, declaration(function))
	}
	return strings.Contains(source, words)
}

// declaration turns a stack trace's name, such as "bbolt.(*tx).check", into its declaration without the receiver name.
func declaration(function string) string {
	name := function[strings.LastIndex(function, ".")+1:]
	if _, method, is := strings.Cut(function, "(*"); is {
		receiver, _, _ := strings.Cut(method, ")")
		return " *" + receiver + ") " + name + "("
	}
	return "func " + name + "("
}

// etcdSource is the lowercased source of etcd, raft and bbolt, in the versions that the module requires.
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
	for dir := range strings.FieldsSeq(string(out)) {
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
