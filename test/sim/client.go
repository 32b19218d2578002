package sim

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/etcdmodel"
)

// errLost is what a client sees when the request or the reply was lost.
var errLost = errors.New("connection to the API server lost")

// operatorClient is the client of an operator: reads from its cache, writes to the store, through the faults.
type operatorClient struct {
	client.Client // the remaining methods panic: the operator must not use them
	world         *world
	op            *operator
	patch         []byte // what a patch changes; nil in other calls
}

func (c operatorClient) Get(
	ctx context.Context, key client.ObjectKey, into client.Object, o ...client.GetOption,
) error {
	return c.op.cache.view.Get(ctx, key, into, o...)
}

func (c operatorClient) List(ctx context.Context, into client.ObjectList, o ...client.ListOption) error {
	var asked client.ListOptions
	if asked.ApplyOptions(o); asked.Continue != "" {
		return errors.New("continue list option is not supported by the cache")
	}
	err := c.op.cache.view.List(ctx, into, o...)
	c.op.noteCredentials(into)
	into.SetContinue("continue-not-supported") // as controller-runtime's CacheReader does
	return err
}

// callName is how schedules name a write. For a supporting object, they do not distinguish its creation from a change.
func callName(verb string, obj client.Object) string {
	switch obj.(type) {
	case *corev1.Service, *policyv1.PodDisruptionBudget, *networkingv1.NetworkPolicy, *discoveryv1.EndpointSlice:
		if verb != "delete" {
			return "apply"
		}
	}
	return verb
}

// write performs one write of the operator, subject to the faults.
func (c operatorClient) write(verb string, obj client.Object, do func() error) error {
	if pod, isPod := obj.(*corev1.Pod); isPod && verb == "create" {
		// Judge by what the operator could know when it sent the call. Raft must fence what another operator does
		// meanwhile.
		c.world.checkStart(pod)
	}
	if c.op.blind != "" {
		c.world.fail("%s %s %s is sent by an operator whose cache does not show its own write of %s", verb, kindOf(obj),
			obj.GetName(), c.op.blind)
	}
	fault, refusal := c.world.faultAt(c.op, callName(verb, obj)+" "+kindOf(obj)+" "+obj.GetName())
	switch {
	case refusal != "":
		return refuse(refusal, obj)
	case fault == etcdmodel.DropRequest:
		return errLost
	}
	c.world.checkInterruption(c, verb, obj)
	c.world.checkTakeoverWrite(c.op, verb, obj)
	c.world.interrupt(false)
	c.world.checkWrite(verb, obj)
	version := c.world.store.version
	err := do()
	if c.world.store.version != version {
		c.world.writes++
	}
	c.world.crashAfter(c.op)
	if fault == etcdmodel.LoseReply {
		return errLost
	}
	if err == nil {
		c.op.remember(verb, obj)
	}
	return err
}

func (c operatorClient) Create(_ context.Context, obj client.Object, opts ...client.CreateOption) error {
	var o client.CreateOptions
	o.ApplyOptions(opts)
	if len(o.DryRun) > 0 {
		return c.tryCreate(obj)
	}
	return c.write("create", obj, func() error {
		if err := c.world.admit(obj); err != nil {
			return err
		}
		c.world.kube.noteVisibleRoom(obj)
		return c.world.store.create(obj)
	})
}

// tryCreate is a dry run: a call like any other, but no write.
func (c operatorClient) tryCreate(obj client.Object) error {
	fault, refusal := c.world.faultAt(c.op, "try to create "+kindOf(obj)+" "+obj.GetName())
	err := c.world.admit(obj)
	switch {
	case err != nil && (refusal == "forbidden" || refusal == "conflict"): // quota and storage are checked last
	case refusal != "":
		return refuse(refusal, obj)
	case fault != etcdmodel.OK:
		return errLost
	}
	if err == nil {
		err = c.world.store.tryCreate(obj)
	}
	c.world.crashAfter(c.op)
	return err
}

func (c operatorClient) Update(_ context.Context, obj client.Object, _ ...client.UpdateOption) error {
	return c.write("update", obj, func() error { return c.world.store.update(obj, false) })
}

func (c operatorClient) Patch(
	_ context.Context, obj client.Object, patch client.Patch, opts ...client.PatchOption,
) error {
	data, err := patch.Data(obj)
	if err != nil {
		return fmt.Errorf("encode the patch: %w", err)
	}
	var o client.PatchOptions
	o.ApplyOptions(opts)
	if len(o.DryRun) > 0 {
		return c.world.store.patch(obj, data, c.world.admitChange)
	}
	c.patch = data
	return c.write("patch", obj, func() error {
		return c.world.store.patch(obj, data, func(o client.Object) error {
			if err := c.world.admitChange(o); err != nil {
				return err
			}
			return c.world.store.update(o, false)
		})
	})
}

func (c operatorClient) Delete(_ context.Context, obj client.Object, opts ...client.DeleteOption) error {
	var o client.DeleteOptions
	o.ApplyOptions(opts)
	force := o.GracePeriodSeconds != nil && *o.GracePeriodSeconds == 0
	return c.write("delete", obj, func() error {
		if force {
			c.world.checkForcedDeletion(obj.GetName(), o.Preconditions)
		}
		return c.world.store.remove(refOf(obj), o.Preconditions, force)
	})
}

// refusals are the API server's errors after which nothing was written.
func refusals() []string {
	return []string{"forbidden", "too many requests", "internal error", "unavailable", "conflict"}
}

func refuse(how string, obj client.Object) error {
	r := refOf(obj)
	switch how {
	case "forbidden":
		return apierrors.NewForbidden(r.resource(), r.name, errors.New("exceeded quota"))
	case "too many requests":
		return apierrors.NewTooManyRequests("too many requests", 1)
	case "unavailable":
		return apierrors.NewServiceUnavailable("etcdserver: request timed out")
	case "conflict":
		return apierrors.NewConflict(r.resource(), r.name, errors.New("the object has been modified"))
	default:
		return apierrors.NewInternalError(errors.New("etcdserver: leader changed"))
	}
}
