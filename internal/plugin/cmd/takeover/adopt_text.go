package takeover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/importer"
	"github.com/quorate/quorate/internal/plugin/view"
)

// say prints a progress message, once.
func (a *adopter) say(message string) {
	now := a.Source.Now()
	a.reporter.Line(now, now, message)
}

// sayAgain prints a progress message even if it was printed before.
func (a *adopter) sayAgain(message string) {
	delete(a.reporter.Seen, message)
	a.say(message)
}

// retrying reports an error that the next round may not have.
func (a *adopter) retrying(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		a.say("Retrying: " + err.Error())
	}
}

// noteworthy is how long the operator must report the same thing before it is printed. A takeover passes through many
// states that sound like problems, such as a Pod that is not running yet.
const noteworthy = 8 * time.Second

// printProgress prints what the operator is waiting for, except for requests that this command fulfills.
func (a *adopter) printProgress() {
	seen := a.headline()
	if seen.Message != a.reported {
		a.reported, a.reportedSince = seen.Message, a.Source.Now()
	}
	switch {
	case a.Source.Now().Sub(a.reportedSince) < noteworthy, seen.Message == "", slices.Contains([]string{
		v1alpha1.ReasonTakeOverReady, v1alpha1.ReasonStopSource, v1alpha1.ReasonPlainTextOpen,
	}, seen.Reason):
	case seen.Act && seen.Advice != view.SeeMessage && seen.Reason != v1alpha1.ReasonStartSource:
		a.say(seen.Message + ". " + seen.Advice)
	default:
		first, _, _ := strings.Cut(seen.Message, ". ")
		a.say(first)
	}
}

// awaitOperator speaks up if the status stays behind the spec.
func (a *adopter) awaitOperator(c *v1alpha1.EtcdCluster) {
	if c.Generation != a.unobserved {
		a.unobserved, a.unobservedSince = c.Generation, a.Source.Now()
	} else if a.Source.Now().Sub(a.unobservedSince) > cli.Hesitation {
		a.say("Waiting for the operator. To check that it is running: kubectl quorate check")
	}
}

// printPause says how long the pause was, once it is over.
func (a *adopter) printPause() {
	available := meta.FindStatusCondition(a.cluster.Status.Conditions, v1alpha1.ConditionAvailable)
	fenced := a.cluster.Status.TakeOver.FenceTime
	if a.takingOver && fenced != nil && available != nil && available.Status == metav1.ConditionTrue {
		a.say(fmt.Sprintf("%s accepts writes, about %s after the source stopped accepting them", a.cluster.Name,
			view.Age(available.LastTransitionTime.Sub(fenced.Time))))
		a.takingOver = false
		if a.old.set != nil && a.old.source.TokenWarning() != "" {
			a.say("Restart the clients with a password now, unless they sign in again by themselves")
		}
	}
}

// again is the command that continues this run.
func (a *adopter) again() string {
	switch {
	case a.options.cancelRollBack, a.gaveUp != nil:
		return a.command() + " --cancel-rollback"
	case a.options.rollBack:
		return a.command() + " --rollback"
	}
	return a.command()
}

func (a *adopter) command() string {
	command := fmt.Sprintf("kubectl quorate adopt %s -n %s", a.cluster.Name, a.cluster.Namespace)
	if a.options.statefulSet != "" {
		command += " --statefulset " + a.old.set.Name
	}
	return command
}

// summary describes the takeover that the user is about to approve.
func (a *adopter) summary(t v1alpha1.TakeOverStatus) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\nThe trial copy succeeded.\n  Source:    %s\n", view.Source(&t))
	fmt.Fprintf(&b, "  Pause:     about %s. The takeover is canceled if the source still runs after %s\n",
		view.Age(ptr.Deref(t.ExpectedPause, metav1.Duration{}).Duration), view.Age(importer.MaxPause(a.cluster.Spec.Adopt)))
	if set := a.old.set; set != nil {
		fmt.Fprintf(&b, "  Stops:     StatefulSet %s, by deleting its Pods and scaling it from %d to 0\n",
			set.Name+managedBy(set), importer.Replicas(set))
		if a.old.source.OnNodes() {
			fmt.Fprintf(&b, "  Binds:     its Pods to their nodes, because its data is in a hostPath volume\n")
		}
	} else {
		fmt.Fprintf(&b, "  Stops:     nothing. When this command tells you to, stop %s\n", a.stopByHand(t))
	}
	for _, svc := range a.old.services {
		fmt.Fprintf(&b, "  Switches:  Service %s%s\n", svc.Name, managedBy(svc))
	}
	for _, warning := range a.warnings(t) {
		fmt.Fprintf(&b, "  ! %s\n", warning)
	}
	return b.String() + "\n"
}

// managedBy follows the name of an object with the tool that manages it, if any.
func managedBy(obj metav1.Object) string {
	if tool := metadata.ManagerOf(obj).Name; tool != "" {
		return " (managed by " + view.Clean(tool) + ")"
	}
	return ""
}

// stopByHand says what the user must stop, and how.
func (a *adopter) stopByHand(t v1alpha1.TakeOverStatus) string {
	members := fmt.Sprintf("every member (%s)", view.Clean(strings.Join(t.Members, ", ")))
	if len(a.old.pods) == 0 {
		return members + ". On a kubeadm host, move etcd.yaml out of /etc/kubernetes/manifests"
	}
	return members + ": " + importer.StopCommand(a.old.pods)
}

// warnings are those of the status, and those about the source's workload, which the operator cannot read.
func (a *adopter) warnings(t v1alpha1.TakeOverStatus) []string {
	c, set := a.cluster, a.old.set
	var list []string
	warn := func(applies bool, format string, args ...any) {
		if applies {
			list = append(list, fmt.Sprintf(format, args...))
		}
	}
	for _, warning := range t.Warnings {
		warn(true, "%s", view.Clean(warning.Message))
	}
	tls := strings.HasPrefix(c.Spec.Adopt.Endpoints[0], "https:")
	warn(!tls && !permissions.WantsAuthentication(c) && c.Spec.NetworkPolicy == nil, "%s", importer.OpenWarning)
	for _, name := range a.old.others {
		warn(true, "Service %s also leads to the source, but is not switched unless it is in clientService.aliases.", name)
	}
	warn(len(a.old.services) == 0, "No Service is switched, so you must point the clients at %s yourself.", c.Name)
	if set == nil {
		return append(list, importer.PodWarnings(a.old.pods)...)
	}
	list = append(list, a.old.source.RollbackWarnings()...)
	tokens := a.old.source.TokenWarning()
	warn(tokens != "", "%s", tokens)
	probe := a.old.source.ProbeWarning(importer.MaxPause(c.Spec.Adopt))
	warn(probe != "", "%s", probe)
	lost := slices.DeleteFunc(a.old.source.PodNames(), func(name string) bool { return certs.Carries(c, name) })
	warn(len(lost) > 0, "These names stop resolving unless they are in clientService.podNames: %s.",
		strings.Join(lost, ", "))
	warn(len(t.Members) > int(importer.Replicas(set)), "The source has %d members, and the StatefulSet only %d Pods. "+
		"You must stop the others.", len(t.Members), importer.Replicas(set))
	if operator := importer.OperatorWarning("StatefulSet", set); operator != "" {
		return append(list, view.Clean(operator))
	}
	tool := metadata.ManagerOf(set)
	warn(tool.Reconciles, "The StatefulSet is managed by %s. Suspend that first, unless it leaves scheduling gates "+
		"alone, as Argo CD does.", view.Clean(tool.Name))
	return list
}

const helmRelease = metadata.HelmRelease

// farewell says what is left to do after the takeover.
func (a *adopter) farewell() string {
	c, set := a.cluster, a.old.set
	text := fmt.Sprintf("\n%s has taken over from cluster %s.\n", c.Name, c.Status.TakeOver.SourceID)
	if seen := a.headline(); seen.Act && seen.Reason != v1alpha1.ReasonSourceRunning { // it is stopped by now
		text += "  ! " + cli.Sentence(seen.Message) + "\n"
	}
	text += "\n" + a.rollbackHint() + "\n\n"
	switch {
	case set == nil:
		text += fmt.Sprintf("Keep the old members stopped, and point all clients at the new cluster:\n  kubectl -n %s "+
			"get etcdclusters.quorate.dev %s -o jsonpath='{.status.endpoints}'\n", c.Namespace, c.Name)
	case set.Annotations[helmRelease] != "" && !metadata.ManagerOf(set).Reconciles:
		text += fmt.Sprintf("An upgrade of Helm release %s leaves the source's Pods Pending. For --wait, keep its "+
			"updateStrategy.type at OnDelete.\nOnce you no longer need a rollback, uninstall the release, or disable etcd "+
			"in it. Helm cannot roll that back.\n", view.Clean(set.Annotations[helmRelease]))
	default:
		text += fmt.Sprintf("Applying StatefulSet %s again leaves its Pods Pending. Once you no longer need a "+
			"rollback, remove it and\nits Services from Git, Helm or Argo CD.\n", set.Name)
	}
	if len(a.old.services) > 0 {
		text += "The operator recreates the Services in clientService.aliases when they are deleted, with new addresses.\n"
	}
	return text + "Finally, remove spec.adopt, delete the old volumes, and set up backups: " +
		"kubectl quorate explain backup\n"
}

// deleted is the error for an EtcdCluster that was deleted during the takeover.
func (a *adopter) deleted() error {
	message := fmt.Sprintf("EtcdCluster %s was deleted", a.cluster.Name)
	if stageOf(a.cluster) != v1alpha1.TakeOverRolledBack && (consented(a.cluster) || a.takingOver) {
		message += ", so no one lifts the fence, and the source may reject writes. " + byHand
	}
	return errors.New(message)
}

// describeInterruption returns the message for a user who has interrupted the command: the state of the takeover, and
// how to continue.
func (a *adopter) describeInterruption() string {
	state := "The source has not been changed."
	switch stage := stageOf(a.cluster); {
	case a.options.DryRun:
		state = "Nothing was changed."
	case a.rollingBack:
		state = "The members stop as soon as the source responds with its data. Until then, new connections may reach " +
			"the source and fail. To cancel the rollback, use --cancel-rollback."
	case stage == v1alpha1.TakeOverCanceling:
		state = "The operator lifts the fence as soon as the source runs."
	case stage == v1alpha1.TakeOverSwitched, a.stopped:
		state = "The operator continues in the background."
	case a.takingOver, stage == "" && consented(a.cluster):
		state = "The source rejects writes until the takeover continues, or is canceled after spec.adopt.maxPause."
	}
	return fmt.Sprintf("\n%s To continue: %s\n", state, a.again())
}
