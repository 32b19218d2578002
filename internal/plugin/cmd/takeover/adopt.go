// Package takeover has the commands import and adopt.
package takeover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

type adoptOptions struct {
	cli.ChangeOptions
	statefulSet    string
	rollBack       bool
	cancelRollBack bool
}

// NewAdoptCommand returns the adopt command.
func NewAdoptCommand(p *cli.Plugin) *cobra.Command {
	var o adoptOptions
	cmd := &cobra.Command{
		Use:   "adopt CLUSTER",
		Short: "Take over a running etcd with a cluster that has spec.adopt",
		Long: "Wait for the trial copy, show the expected pause, and ask for your approval. Once the data is copied,\n" +
			"stop the source's StatefulSet, with your own permissions. The operator leads its Services to the new cluster.\n" +
			"If the takeover is canceled, start the source again. You can interrupt this command and rerun it at any time.\n\n" +
			"With --rollback, return to the source. After the switch, the new cluster serves until the source responds\n" +
			"with its data, and then stops for good. The source does not get the writes since the takeover.",
		Example: "  kubectl quorate adopt etcd-quorate -n shop --dry-run\n" +
			"  kubectl quorate adopt etcd-quorate -n shop\n" +
			"  kubectl quorate adopt etcd-quorate -n shop --rollback",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: p.CompleteClusters,
		RunE:              func(cmd *cobra.Command, args []string) error { return adopt(cmd.Context(), p, o, args[0]) },
	}
	o.AddConfirmation(cmd)
	cmd.Flags().BoolVar(&o.DryRun, "dry-run", false, "only run the checks, and print the plan and its warnings")
	cmd.Flags().BoolVar(&o.rollBack, "rollback", false, "cancel the takeover, or return to the source after it")
	cmd.Flags().BoolVar(&o.cancelRollBack, "cancel-rollback", false,
		"keep the new cluster although a rollback has begun, and stop the source again")
	cmd.MarkFlagsMutuallyExclusive("rollback", "cancel-rollback")
	cmd.Flags().StringVar(&o.statefulSet, "statefulset", "",
		"StatefulSet to stop; defaults to the one that spec.adopt.endpoints lead to")
	return cmd
}

// adopter follows one takeover. The EtcdCluster and the annotations on the source say how far it is, so the fields only
// keep a run from repeating itself.
type adopter struct {
	*cli.Plugin
	options adoptOptions
	// cluster is the latest version that was read.
	cluster  *v1alpha1.EtcdCluster
	old      oldCluster
	reporter cli.Progress
	// takingOver is whether this run has seen the takeover under way. It then never starts another.
	takingOver bool
	// stopping is whether this run has begun to stop the source, and stopped whether it has finished.
	stopping, stopped bool
	// secured and undone are whether the source is kept from starting again, and whether all changes were undone.
	secured, undone bool
	// blockedSince is when ActionRequired turned True.
	blockedSince time.Time
	// unobserved is the last generation that the status did not describe, since unobservedSince.
	unobserved      int64
	unobservedSince time.Time
	// reported is the operator's message, since reportedSince.
	reported      string
	reportedSince time.Time
	// rollingBack is whether this run has seen or begun the rollback. It then never begins another.
	rollingBack bool
	// started is when this run first started the source, and gaveUp why it cancels the rollback by itself.
	started time.Time
	gaveUp  error
}

func adopt(ctx context.Context, p *cli.Plugin, o adoptOptions, name string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	if c.Spec.Adopt == nil && o.rollBack {
		return fmt.Errorf("EtcdCluster %s has no spec.adopt. If it took over an etcd, and the source still exists, put "+
			"spec.adopt back as it was, and run this command again", name)
	}
	if c.Spec.Adopt == nil {
		return fmt.Errorf("EtcdCluster %s has no spec.adopt. To create one that has: kubectl quorate import "+
			"STATEFULSET -n %s", name, c.Namespace)
	}
	p.WarnOfOperator(ctx)
	a := &adopter{Plugin: p, options: o, cluster: c, reporter: cli.Progress{Out: p.Err, Seen: map[string]bool{}}}
	if a.old, err = findOld(ctx, p, c, o.statefulSet); err != nil {
		return err
	}
	if o.rollBack {
		if err := a.findStoppedPods(ctx); err != nil {
			return err
		}
	}
	forward := stageOf(c) == "" && !o.rollBack && !o.cancelRollBack
	if forward {
		if err := a.check(ctx); err != nil {
			return err
		}
	}
	if forward && consented(c) { // no summary follows
		for _, warning := range a.warnings(ptr.Deref(c.Status.TakeOver, v1alpha1.TakeOverStatus{})) {
			fmt.Fprintln(p.Err, "warning: "+warning)
		}
	}
	err = a.run(ctx)
	if ctx.Err() != nil {
		fmt.Fprint(p.Err, a.describeInterruption())
		return cli.Exit(1)
	}
	return err
}

// run acts on each version of the EtcdCluster. A watch wakes it, because the pause lasts until it has acted.
func (a *adopter) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	changed := make(chan struct{}, 1)
	go wakeOnChange(ctx, a.Plugin, client.ObjectKeyFromObject(a.cluster), changed)
	for ctx.Err() == nil {
		c, err := a.Source.Cluster(ctx, a.Key(a.cluster.Name))
		switch {
		case apierrors.IsNotFound(err), err == nil && (c.UID != a.cluster.UID || c.DeletionTimestamp != nil):
			return a.deleted()
		case err != nil:
			a.retrying(ctx, err)
		case ptr.Deref(c.Status.ObservedGeneration, -1) >= c.Generation:
			a.cluster = c
			if done, err := a.advance(ctx); done || err != nil {
				return err
			}
		default:
			a.awaitOperator(c)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-time.After(cli.PollInterval):
		}
	}
	return nil
}

func watchCluster(ctx context.Context, p *cli.Plugin, key client.ObjectKey) (watch.Interface, error) {
	w, err := p.Source.Client.Watch(ctx, &v1alpha1.EtcdClusterList{}, client.InNamespace(key.Namespace),
		client.MatchingFields{metav1.ObjectNameField: key.Name})
	if err != nil {
		return nil, fmt.Errorf("watch EtcdCluster %s: %w", key.Name, err)
	}
	return w, nil
}

func wakeOnChange(ctx context.Context, p *cli.Plugin, key client.ObjectKey, changed chan<- struct{}) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if w, err := watchCluster(ctx, p, key); err == nil {
			release := context.AfterFunc(ctx, w.Stop)
			for range w.ResultChan() {
				select {
				case changed <- struct{}{}:
				default:
				}
			}
			release()
		}
	}, cli.PollInterval)
}

// stageOf returns the result of the takeover, which is empty until it has one.
func stageOf(c *v1alpha1.EtcdCluster) v1alpha1.TakeOverResult {
	return ptr.Deref(ptr.Deref(c.Status.TakeOver, v1alpha1.TakeOverStatus{}).Result, "")
}

func consented(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Adopt != nil && c.Spec.Adopt.TakeOver != nil
}

func hasReason(c *v1alpha1.EtcdCluster, reason string) bool {
	return slices.ContainsFunc(c.Status.Conditions, func(cond metav1.Condition) bool { return cond.Reason == reason })
}

// advance does what the status asks for, and reports whether the takeover is complete.
func (a *adopter) advance(ctx context.Context) (bool, error) {
	c := a.cluster
	t := ptr.Deref(c.Status.TakeOver, v1alpha1.TakeOverStatus{})
	switch stage := stageOf(c); {
	case a.options.cancelRollBack, a.gaveUp != nil:
		return a.cancelRollBack(ctx)
	case a.options.rollBack:
		return a.rollBack(ctx)
	case a.options.DryRun:
		return a.preview(ctx)
	case stage == v1alpha1.TakeOverRollingBack:
		return false, fmt.Errorf("the takeover is being rolled back. To finish that: %s --rollback\nTo cancel it: %[1]s "+
			"--cancel-rollback", a.command())
	case stage == v1alpha1.TakeOverRolledBack:
		return false, fmt.Errorf("the takeover was rolled back, and %s never starts again. To try again, create an "+
			"EtcdCluster with another name", c.Name)
	default:
		return a.advanceTakeover(ctx, t)
	}
}

// advanceTakeover is advance for a takeover that is not rolled back.
func (a *adopter) advanceTakeover(ctx context.Context, t v1alpha1.TakeOverStatus) (bool, error) {
	c := a.cluster
	switch stage := stageOf(c); {
	case stage == v1alpha1.TakeOverSwitched:
		return a.finish(ctx)
	case stage == v1alpha1.TakeOverCanceling && !a.emptied():
		a.takingOver = true
		a.say("The takeover is being canceled. The operator lifts the fence once the source runs")
		a.printProgress()
		a.retrying(ctx, a.startSource(ctx))
		return false, nil
	case stage != "", a.takingOver && !consented(c) && t.FenceID == nil && c.Spec.Adopt != nil:
		return false, a.canceled(ctx)
	case t.FenceID != nil:
		a.takingOver = true
		a.pause(ctx, t)
		return false, nil
	case c.Spec.Adopt == nil:
		return false, errors.New("spec.adopt was removed, so there is no takeover to follow. " + byHand)
	case !consented(c) && t.SourceID != "" && hasReason(c, v1alpha1.ReasonTakeOverReady):
		return false, a.consent(ctx, t)
	default:
		err := a.awaitTrial(t)
		if err != nil && a.takingOver {
			// Otherwise the source would be fenced once the problem is fixed, with no one there to stop it.
			err = errors.Join(err, a.setAdopt(ctx, "takeOver", nil))
		}
		return false, err
	}
}

// mayStop reports whether the source can be stopped now. The status must describe the current spec.
//
// Invariant: a source is only stopped behind a complete copy, and not when the operator may be about to lift the fence.
func mayStop(c *v1alpha1.EtcdCluster, now time.Time, margin time.Duration) bool {
	t := c.Status.TakeOver
	return t != nil && t.Result == nil && t.CopiedRevision != nil && t.Deadline != nil &&
		state.HasTimeToStopSource(t.Deadline.Sub(now), margin) && consented(c) && !ptr.Deref(c.Spec.Paused, false)
}

// pause acts while the source is fenced. It never ends the command, which may yet have to undo its changes.
func (a *adopter) pause(ctx context.Context, t v1alpha1.TakeOverStatus) {
	switch {
	case a.stopped:
		a.printProgress()
	case t.CopiedRevision == nil, t.Deadline == nil:
		a.say("Fencing and copying the source")
		a.printProgress()
	case !mayStop(a.cluster, a.Source.Now(), a.old.source.StopMargin()):
		a.say("If the source still runs, leave it running: the takeover may be canceled before it could stop")
		a.printProgress()
	case a.old.set == nil:
		a.retrying(ctx, a.recordEphemeral(ctx))
		a.say(fmt.Sprintf("Copied up to revision %d. Stop the source now, before %s: %s", *t.CopiedRevision,
			view.Clock(t.Deadline.Local()), a.stopByHand(t)))
	default:
		a.say(fmt.Sprintf("Copied up to revision %d. Stopping the source", *t.CopiedRevision))
		a.retrying(ctx, a.stop(ctx))
	}
}

// consent asks the user, and starts the takeover.
func (a *adopter) consent(ctx context.Context, t v1alpha1.TakeOverStatus) error {
	// An earlier takeover may have been canceled while no one ran this command.
	if err := a.undo(ctx); err != nil {
		return err
	}
	if err := a.showPlan(ctx, t); err != nil {
		return err
	}
	if !a.options.Yes {
		const question = "The source stops, and its data is copied in full. Clients cannot write during the pause."
		if err := a.Confirm(ctx, question, a.cluster.Name); err != nil {
			return err
		}
	}
	a.takingOver, a.undone = true, false
	return a.setAdopt(ctx, "takeOver", t.SourceID)
}

// canceled ends a run whose takeover was canceled. A run that finds a canceled takeover starts over.
func (a *adopter) canceled(ctx context.Context) error {
	if err := a.undo(ctx); err != nil {
		return err
	}
	// The operator reports why only after it has cleaned up.
	switch explained := hasReason(a.cluster, v1alpha1.ReasonTakeOverCanceled); {
	case a.takingOver && (explained || !consented(a.cluster)):
		why := "the takeover was canceled, because spec.adopt.takeOver was removed"
		if explained {
			why = a.headline().Message
		}
		return fmt.Errorf("%s\nThis command has undone any changes that it made. To try again: %s", cli.Sentence(why),
			a.again())
	case !a.takingOver && consented(a.cluster):
		if explained {
			a.say(a.headline().Message) // it may ask for a review of the source's users
		}
		a.say("The last takeover was canceled. Starting over with a new trial copy")
		return a.setAdopt(ctx, "takeOver", nil)
	default:
		a.printProgress()
		return a.blocked()
	}
}

// finish waits for the new cluster after the switch.
func (a *adopter) finish(ctx context.Context) (bool, error) {
	var err error
	switch {
	case ptr.Deref(a.cluster.Spec.Hibernated, false):
		return false, fmt.Errorf("%s is hibernated, so nothing was changed. %s", a.cluster.Name, a.rollbackHint())
	case a.stopping && !a.stopped:
		err = a.stop(ctx)
	case !a.stopped && !a.secured:
		if err := a.keepStopped(ctx); err != nil {
			return false, err
		}
		a.secured = true
	}
	if err != nil {
		return false, fmt.Errorf("%w\nThe data was taken over, but clients may not reach it. To continue: %s", err, a.again())
	}
	a.printPause()
	if meta.IsStatusConditionTrue(a.cluster.Status.Conditions, v1alpha1.ConditionReady) {
		fmt.Fprint(a.Err, a.farewell())
		return true, a.unswitched()
	}
	if serving := a.headline().Quorum.Healthy; serving > 0 {
		a.say(fmt.Sprintf("Members serving: %d of %d", serving, ptr.Deref(a.cluster.Spec.Replicas, serving)))
	} else {
		a.say("The source has stopped. Starting the first member")
	}
	a.printProgress()
	return false, a.blocked()
}

// blocked returns the manual action that the takeover waits for, once it is clear that it does not pass.
func (a *adopter) blocked() error {
	seen := a.headline()
	switch {
	case !cli.HeldUp(seen, a.cluster), seen.Reason == v1alpha1.ReasonTakeOverReady:
		a.blockedSince = time.Time{}
	case seen.Reason == v1alpha1.ReasonTakeOverRefused:
		return cli.Stuck(seen)
	case a.blockedSince.IsZero():
		a.blockedSince = a.Source.Now()
	case a.Source.Now().Sub(a.blockedSince) > cli.Hesitation:
		return cli.Stuck(seen)
	}
	return nil
}

func (a *adopter) headline() view.Cluster {
	return view.Build(view.Known{Time: a.Source.Now(), Clusters: []v1alpha1.EtcdCluster{*a.cluster}}).Clusters[0]
}
