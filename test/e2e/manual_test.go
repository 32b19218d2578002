//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/manual"
)

// elsewhere matches commands that need more than a plain cluster and kubectl.
var elsewhere = regexp.MustCompile(`etcdarchive|tenant|(?m:^etcd(ctl|utl)? )|> */`)

func TestManual_ReadOnlyCommandsWork(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.create("demo", v1alpha1.EtcdClusterSpec{Replicas: ptr.To[int32](3)}).ready()
	blocks, err := manual.Blocks("sh")
	w.must(err)
	argv, tried := w.Kubectl("-n", w.namespace), 0
	if strings.Contains(argv[0], "/") {
		argv[0] = filepath.Join(w.Root, argv[0])
	}
	kubectl := fmt.Sprintf(`kubectl() { if [ "$1" = quorate ]; then shift; %s -n %s "$@"; else command %s "$@"; fi; }`+"\n",
		w.plugin(), w.namespace, strings.Join(argv, " "))
	for _, block := range blocks {
		calls, err := block.Kubectl(w.ctx)
		w.must(err)
		if !manual.OnlyReads(calls) || elsewhere.MatchString(block.Text) {
			continue
		}
		tried++
		//nolint:gosec // the commands are those of our own pages
		bash := exec.CommandContext(w.ctx, "bash", "-euo", "pipefail", "-c", kubectl+block.Text)
		bash.Dir = t.TempDir()
		w.locally("finding etcdctl for the plugin", func() {
			bash.Env = append(os.Environ(), "KUBECONFIG="+w.Kubeconfig(),
				"PATH="+w.programs().Etcd["3.6.17"]+":"+os.Getenv("PATH"))
		})
		if output, err := bash.CombinedOutput(); err != nil {
			t.Errorf("%s: %v: %s\n%s", block.Page, err, block.Text, output)
		}
	}
	if tried < 10 {
		t.Errorf("only %d blocks of commands were found", tried)
	}
}
