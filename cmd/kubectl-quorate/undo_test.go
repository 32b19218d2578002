package main

import (
	"io"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/undo"
)

func TestUndo_RefusesBeforeItConnects(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"specify a cluster":           {"--user=dns", "--revision=5"},
		"either --time or --revision": {"demo", "/app/"},
		"--all-keys":                  {"demo", "", "--revision=5"},
		"overlaps /app":               {"demo", "/app", "--revision=5", "--into=/app-old"},
		`--into "" overlaps`:          {"demo", "/app/", "--revision=5", "--into="},
		"--revert excludes":           {"demo", "/app/", "--revert=5", "--revision=4"},
		"skip, restore or take":       {"demo", "/app/", "--revert=5", "--leased-keys=yes"},
		"together with --dry-run":     {"demo", "/app/", "--revert=5", "-o=json"},
		"TYPE/NAME":                   {"demo", "/registry/", "--object=shop"},
		"final slash":                 {"demo", "/registry", "--object=ns/shop"},
		"[user lineage]":              {"--user=app", "/app/", "--revision=5", "--lineage=l"},
	} {
		cmd := root(streams{in: strings.NewReader(""), out: io.Discard, err: io.Discard})
		cmd.SetArgs(append([]string{"undo", "--kubeconfig=" + t.TempDir() + "/none"}, args...))
		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}

func TestUndo_PrintedCommands(t *testing.T) {
	t.Parallel()
	p := &plugin{namespace: "shop", rules: &clientcmd.ClientConfigLoadingRules{}}
	p.overrides.CurrentContext, p.overrides.AuthInfo.Token = "prod", "secret"
	plan := &undo.Plan{
		Request: undo.Request{Keys: query.Range{Prefix: []byte("/a b/")}, To: undo.Target{Time: time.Unix(1, 0)}, Into: []byte("-\x1b")},
		Past:    undo.State{Revision: 5, Lineage: "l"}, Present: 9,
	}
	plan.Leased = 1
	reverse := plan.Reverse(undo.Result{Revisions: undo.Revisions{{First: 11, Last: 12}}})
	owner, tenant := keyOptions{cluster: "demo"}, keyOptions{user: "app"}
	labeled := *p
	labeled.pod.labels = map[string]string{"a": "b"}
	for got, want := range map[string]string{
		p.repeatLine(owner, plan):               `demo '/a b/' --revision 5 --lineage l --unchanged-since 9 --into $'-\x1b' -n shop --context prod`,
		p.requestLine(owner, reverse):           `demo --revert 11-12 --leased-keys take -n shop --context prod -- $'-\x1b'`,
		labeled.undoLine(tenant, query.Range{}): `'' --all-keys --user app -n shop --context prod --pod-labels a=b`,
	} {
		if got != "kubectl quorate undo "+want {
			t.Errorf("got  %s\nwant kubectl quorate undo %s", got, want)
		}
	}
}

func TestArchiveFor_NeverGuesses(t *testing.T) {
	t.Parallel()
	var all []v1alpha1.EtcdArchive
	for _, names := range [][2]string{{"one", "a"}, {"two", "b"}, {"nightly", "b"}, {"east", "c"}, {"west", "c"}} {
		a := v1alpha1.EtcdArchive{}
		if a.Name, a.Spec.ClusterName = names[0], names[1]; a.Name == "nightly" {
			a.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{}
		}
		all = append(all, a)
	}
	for asked, want := range map[[2]string]string{
		{"a"}: "one", {"b"}: "two", {"b", "nightly"}: "nightly", {"c", "west"}: "west",
		{"c"}:        "the cluster has several: choose east or west with --archive",
		{"d"}:        "the cluster has no EtcdArchive",
		{"a", "two"}: "the cluster has no EtcdArchive two",
	} {
		if a, err := archiveFor(all, asked[0], asked[1]); err != nil && err.Error() != want || err == nil && a.Name != want {
			t.Errorf("%q: got %v and %v, want %s", asked, a, err, want)
		}
	}
}

func TestProgressBar_DrawsOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	for terminal, want := range map[bool]string{true: "\r\x1b[K", false: "Reading the archive: 50%\n"} {
		var out strings.Builder
		bar := &progressBar{out: &out, terminal: terminal, stage: undo.Reading}
		bar.report(undo.Reading, 1<<20, 2<<20)
		bar.clear()
		if got := out.String(); !strings.Contains(got, "50%") || !strings.HasSuffix(got, want) {
			t.Errorf("with a terminal %t: printed %q", terminal, got)
		}
	}
}
