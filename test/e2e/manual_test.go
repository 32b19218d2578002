//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/manual"
)

var (
	// elsewhere matches commands that need more than a plain cluster and kubectl, such as an earlier block's variable.
	elsewhere = regexp.MustCompile(`etcdarchive|tenant|(?m:^etcd(ctl|utl)? )|> */|:\?\}`)
	// mayLogIn matches the commands that can reach etcd, and so depend on its authentication.
	mayLogIn = regexp.MustCompile(`^kubectl (exec|quorate) .*(demo|--user)`)
	// editsKubernetes matches the plugin's commands that never log in to the cluster's etcd.
	editsKubernetes = regexp.MustCompile(`^kubectl quorate (adopt|archive|recover|replace|restart|restore|resume) `)
)

// The cluster has authentication, like the production sample.
func TestManual_CommandsWork(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3, func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{
			Authentication: new(v1alpha1.AuthenticationEnabled),
			Users:          []v1alpha1.UserAccess{{Namespaces: []string{w.namespace}, AllRights: new(true)}},
		}
	}))
	w.createUser("dns", c)
	c.ready()
	w.userIs("dns", "True", v1alpha1.ReasonAccessGiven)
	w.runReadOnlyBlocks()
	c.runRunbookCommands()
}

func (w *world) runReadOnlyBlocks() {
	blocks, err := manual.Blocks("sh")
	w.must(err)
	tried := 0
	for _, block := range blocks {
		calls, err := block.Kubectl(w.ctx)
		w.must(err)
		if manual.OnlyReads(calls) && !elsewhere.MatchString(block.Text) {
			tried++
			w.runBlock(block)
		}
	}
	if tried < 10 {
		w.t.Errorf("only %d blocks of commands were found", tried)
	}
}

// runRunbookCommands runs each command in the runbooks' text that logs in to etcd, including those that change it.
func (c *cluster) runRunbookCommands() {
	commands, err := manual.RunbookCommands()
	c.must(err)
	values := strings.NewReplacer(
		"PASSWORD", jobs.ReadRootUser(c.secret(jobs.RootUserName(c.key.Name))).Password, "-n web ", "",
		"user add client", "user add by-hand", "NAMESPACE.NAME", "by-hand", "compact demo", "compact demo --yes",
		"remove ID", "remove "+*c.get().Status.Members[2].ID,
	)
	removes := func(b manual.Block) int { return strings.Count(b.Text, "member remove") }
	slices.SortStableFunc(commands, func(a, b manual.Block) int { return removes(a) - removes(b) })
	c.runBlock(manual.Block{Page: "the test", Text: "kubectl quorate ctl demo -- put KEY 1; kubectl quorate ctl demo -- put KEY 2"})
	tried := map[string]bool{}
	for _, command := range commands {
		if mayLogIn.MatchString(command.Text) && !editsKubernetes.MatchString(command.Text) && !tried[command.Text] {
			tried[command.Text] = true
			c.runBlock(manual.Block{Page: command.Page, Text: values.Replace(command.Text)})
		}
	}
	if c.t.Logf("ran %d commands of the runbooks", len(tried)); len(tried) < 10 {
		c.t.Errorf("only %d commands were found", len(tried))
	}
}

// runBlock runs commands of the manual in the test's namespace, with the plugin and a local etcdctl.
func (w *world) runBlock(block manual.Block) {
	w.t.Helper()
	argv := w.Kubectl("-n", w.namespace)
	if strings.Contains(argv[0], "/") {
		argv[0] = filepath.Join(w.Root, argv[0])
	}
	// The namespace is in each command, and all tests share the kubeconfig, so a block must not switch its context.
	kubectl := fmt.Sprintf(`kubectl() { case "$*" in "config set-context "*) ;; "quorate "*) shift; %s -n %s "$@";; `+
		`*) command %s "$@";; esac; }`+"\n",
		w.plugin(), w.namespace, strings.Join(argv, " "))
	bash := exec.CommandContext(w.ctx, "bash", "-euo", "pipefail", "-c", kubectl+block.Text)
	bash.Dir = w.t.TempDir()
	w.locally("finding etcdctl for the plugin", func() {
		bash.Env = append(os.Environ(), "KUBECONFIG="+w.Kubeconfig(),
			"PATH="+w.programs().Etcd[releases.Etcd36]+":"+os.Getenv("PATH"))
	})
	if output, err := bash.CombinedOutput(); err != nil {
		w.t.Errorf("%s: %v: %s\n%s", block.Page, err, block.Text, output)
	}
}
