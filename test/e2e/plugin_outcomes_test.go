//go:build e2e

package e2e

import (
	"bufio"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// outcome is how a command ends, and a part of what it prints.
type outcome struct {
	end  commandEnd
	text string
}

type commandEnd string

const (
	succeeding commandEnd = "succeeds"
	failing    commandEnd = "fails"
	// waiting means that the command continues until the cluster is resumed or woken. The test interrupts it.
	waiting commandEnd = "waits"
)

func succeeds(text string) outcome { return outcome{succeeding, text} }
func fails(text string) outcome    { return outcome{failing, text} }
func waits(text string) outcome    { return outcome{waiting, text} }

// changingCommand is a command line, and its outcome the second time, and on a paused, a hibernated and a deleted
// cluster.
type changingCommand struct {
	line                                string
	second, paused, hibernated, deleted outcome
}

func changingCommands() []changingCommand {
	notFound, refused := fails("not found"), fails("the cluster is paused")
	untilResumed, untilWoken := waits("until you resume it"), waits("until you wake it")
	asleep, noPlan, noSource := fails("because it is hibernated"), fails("nothing to approve"), fails("spec.adopt")
	return []changingCommand{
		{"pause demo", succeeds("already paused"), succeeds("already paused"), succeeds("paused. Nothing"), notFound},
		{"resume demo", succeeds("not paused, and"), succeeds("resumed, and"), succeeds("still hibernated"), notFound},
		{"hibernate demo --yes", succeeds("already hibernated"), refused, succeeds("already hibernated"), notFound},
		{"wake demo", succeeds("already awake"), refused, succeeds("awake, all members"), notFound},
		{"restart demo", succeeds("have restarted"), refused, succeeds("no member was restarted"), notFound},
		{"restart demo demo-0", succeeds("demo-0 has restarted"), refused, fails("is hibernated"), notFound},
		{"certificates renew demo", succeeds("serve new certificates"), refused, succeeds("when they wake"), notFound},
		{"move-leader demo demo-0", succeeds("already the leader"), succeeds("already the leader"), untilWoken, notFound},
		{"undo demo /key --revision 2 --no-archive --yes", succeeds("nothing to write"), succeeds("nothing to write"), asleep, notFound},
		{"compact demo --yes", succeeds("is compacted"), succeeds("is compacted"), asleep, notFound},
		{"backup demo --to demo.db", fails("already exists"), succeeds("checksum verified"), asleep, notFound},
		{"backup demo --name named", fails("no backup was taken"), succeeds("holds revision"), waits("hibernated"), waits("does not exist")},
		{"recover demo", noPlan, noPlan, fails("while demo is hibernated"), notFound},
		{"adopt demo --yes", noSource, noSource, noSource, notFound},
		{"replace demo demo-0 --yes", succeeds("has been replaced"), untilResumed, untilWoken, notFound},
		{"restore copy", fails("already exists"), succeeds("serving the restored"), succeeds("serving the restored"), succeeds("serving the restored")},
		{"restore demo", fails("already exists"), fails("already exists"), fails("already exists"), fails("has left PVC demo-0-")},
		{"restore demo --in-place --leased-keys drop --yes", succeeds("stays on these PVCs"), untilResumed, succeeds("still hibernated"), notFound},
	}
}

func TestPlugin_SaysWhatHappened(t *testing.T) {
	t.Parallel()
	// A command that really runs twice is slow, so several clusters share those.
	const share = 6
	for first := 0; first < len(changingCommands()); first += share {
		commands := changingCommands()[first:min(first+share, len(changingCommands()))]
		t.Run("second time from "+commands[0].line, func(t *testing.T) {
			u := newCommandUser(t)
			for _, command := range commands {
				u.enter(false, false)
				u.run(command.line, outcome{}) // the first time
				u.expect(command.line, command.second)
			}
		})
	}
	t.Run("paused", func(t *testing.T) {
		u := newCommandUser(t)
		for _, command := range changingCommands() {
			u.enter(true, false)
			u.expect(command.line, command.paused)
		}
	})
	t.Run("hibernated", func(t *testing.T) {
		u := newCommandUser(t)
		for _, command := range changingCommands() {
			u.enter(false, true)
			u.expect(command.line, command.hibernated)
		}
		u.enter(true, true)
		u.expect("resume demo", succeeds("resumed, but the cluster is still hibernated"))
	})
	t.Run("deleted", func(t *testing.T) {
		u := newCommandUser(t)
		u.delete()
		for _, command := range changingCommands() {
			u.expect(command.line, command.deleted)
		}
	})
}

// commandUser runs the plugin on a cluster with one member, one key and an archive.
type commandUser struct {
	*cluster
	dir string
}

func newCommandUser(t *testing.T) *commandUser {
	t.Helper()
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	u := &commandUser{cluster: w.create("demo", spec(1)), dir: t.TempDir()}
	u.ready()
	u.expect("ctl demo -- put /key value", succeeds("OK"))
	w.archive("demo", w.archiveVolume(), nil)
	return u
}

// enter puts the cluster into a state, whatever the last command has done to it.
func (u *commandUser) enter(paused, hibernated bool) {
	u.t.Helper()
	if spec := u.get().Spec; paused && spec.Paused != nil && *spec.Paused {
		return
	}
	u.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused, s.Hibernated = nil, &hibernated })
	if hibernated {
		u.condition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonHibernated)
	} else {
		u.ready()
	}
	if paused {
		u.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = &paused })
		u.condition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonPaused)
	}
}

func (u *commandUser) expect(line string, want outcome) {
	u.t.Helper()
	end, printed := u.run(line, want)
	if end != want.end || !strings.Contains(printed, want.text) {
		u.t.Errorf("%s %s, want that it %s with %q:\n%s", line, end, want.end, want.text, printed)
		return
	}
	lines := strings.Split(strings.TrimSpace(printed), "\n")
	u.t.Logf("%s %s: %s", line, end, lines[len(lines)-1])
}

// run interrupts a command that is expected to wait, a few seconds after it has said so.
func (u *commandUser) run(line string, want outcome) (commandEnd, string) {
	u.t.Helper()
	cmd := exec.CommandContext(u.ctx, u.plugin(), append([]string{"-n", u.namespace}, strings.Fields(line)...)...)
	cmd.Dir = u.dir
	cmd.Env = append(os.Environ(), "KUBECONFIG="+u.Kubeconfig(),
		"PATH="+u.programs().Etcd[releases.Etcd36]+":"+os.Getenv("PATH"))
	output, err := cmd.StdoutPipe()
	u.must(err)
	cmd.Stderr = cmd.Stdout
	u.must(cmd.Start())
	var printed strings.Builder
	var interrupt *time.Timer
	for lines := bufio.NewScanner(output); lines.Scan(); {
		printed.WriteString(lines.Text() + "\n")
		if want.end == waiting && interrupt == nil && strings.Contains(lines.Text(), want.text) {
			interrupt = time.AfterFunc(3*time.Second, func() { _ = cmd.Process.Signal(os.Interrupt) }) // it may have exited
		}
	}
	err = cmd.Wait()
	switch {
	case interrupt != nil && !interrupt.Stop():
		return waiting, printed.String()
	case err != nil:
		return failing, printed.String()
	default:
		return succeeding, printed.String()
	}
}
