package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
)

// withdrawTime bounds the cleanup of a command that may have been interrupted.
const withdrawTime = 10 * time.Second

// Request asks the operator for something with an annotation. It may be met while other changes are stuck.
type Request struct {
	Cluster           *v1alpha1.EtcdCluster
	Annotation, Value string
	// Keep leaves the annotation in place once the request is met.
	Keep bool
	// Done reports whether the request is met, and the message to print then.
	Done func(*v1alpha1.EtcdCluster) (string, bool)
	// Advances, if set, reports whether the operator is getting on with it, whatever else needs action.
	Advances func(*v1alpha1.EtcdCluster) bool
	// Patience is how long it may stand still while the cluster needs action.
	Patience time.Duration
}

// Request sets the annotation and waits. A request that fails or is interrupted is withdrawn, so that it does not take
// effect at some later time.
func (p *Plugin) Request(ctx context.Context, o ChangeOptions, r Request) error {
	since, former := p.Source.Now(), r.Cluster.Annotations[r.Annotation]
	err := p.CarryOut(ctx, o, r.setTo(r.Value))
	if err == nil && !o.NoWait && !o.DryRun {
		err = p.follow(ctx, r.Cluster, since, watch{done: r.Done, heldUp: r.heldUp, patience: r.Patience, queued: true})
	}
	switch {
	case err != nil && former != r.Value:
		if p.takeBack(ctx, r, former) {
			fmt.Fprintln(p.Err, "The request is withdrawn.")
		}
	case err != nil || r.Keep || o.NoWait:
		p.sayStays(r, "")
	case o.DryRun:
		return p.CarryOut(ctx, o, r.setTo(""))
	default:
		p.takeBack(ctx, r, "")
	}
	return err
}

// takeBack sets the annotation to another value, unless someone else has changed it. It reports whether it did.
func (p *Plugin) takeBack(ctx context.Context, r Request, value string) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawTime)
	defer cancel()
	c, err := p.Cluster(ctx, r.Cluster.Name)
	if err == nil && c.Annotations[r.Annotation] != r.Value {
		return false
	}
	if err == nil {
		err = p.CarryOut(ctx, ChangeOptions{}, r.setTo(value))
	}
	if err != nil {
		fmt.Fprintln(p.Err, "Warning:", err)
		p.sayStays(r, value)
	}
	return err == nil
}

func (p *Plugin) sayStays(r Request, instead string) {
	fmt.Fprintln(p.Err, "The request stays in force. To withdraw it: "+r.setTo(instead).Command())
}

// setTo is the change of the annotation. An empty value removes it.
func (r Request) setTo(value string) Change {
	ch := Change{Cluster: r.Cluster, Annotations: map[string]any{r.Annotation: value}}
	if value == "" {
		ch.Annotations[r.Annotation] = nil
	}
	return ch
}

func (r Request) heldUp(seen view.Cluster, c *v1alpha1.EtcdCluster) bool {
	return (r.Advances == nil || !r.Advances(c)) && HeldUp(seen, c)
}
