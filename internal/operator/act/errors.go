package act

import (
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ErrConflict means that an object whose name the cluster needs belongs to something else.
var ErrConflict = errors.New("ownership conflict")

// conflictError is an ErrConflict that prints only its own user-facing message.
type conflictError string

func (e conflictError) Error() string { return string(e) }
func (e conflictError) Unwrap() error { return ErrConflict }

// ownershipConflictError returns an ErrConflict for an object that has a name that the cluster needs, but another
// owner.
func ownershipConflictError(object string) error {
	return conflictError(object + " belongs to something else: delete or rename it")
}

// errChanged means that an object or etcd has changed since the step was planned, so the cluster must be observed
// again.
var errChanged = errors.New("changed since it was observed")

// errNoExecutor means that a step has no implementation. Such a step must not count as done.
var errNoExecutor = errors.New("no executor for the step")

func noExecutorError(s steps.Step) error { return fmt.Errorf("%w %T", errNoExecutor, s) }

var errNamespaceGone = errors.New("the namespace is being deleted")

// RefusedError means that a step cannot be executed yet: the live state forbids it although the cache did not, or
// Kubernetes or etcd rejects it. Problems say what the step is waiting for. Step is nil if the problems are clear
// without it.
type RefusedError struct {
	Step     steps.Step
	Problems reasons.Problems
	// Live is true if the live state forbids the step. That state may soon change, or soon show up in the cache.
	Live bool
	// Cause is the error from etcd; see RetryDelayIfTransient for when to retry.
	Cause error
}

func (e *RefusedError) Unwrap() error { return e.Cause }

func (e *RefusedError) Error() string {
	if e.Step == nil {
		return e.Problems[0].Text()
	}
	return fmt.Sprintf("cannot %s now: %s", e.Step, e.Problems[0].Text())
}

// beingDeletedError returns the error for an object that is being deleted. Finalizers may keep it for a long time. Its
// removal triggers an event.
func beingDeletedError(obj client.Object) error {
	return &RefusedError{Problems: reasons.Problems{
		reasons.Wait(v1alpha1.ReasonWaiting, kindAndName(obj)+" "+certs.BeingDeleted),
	}}
}

// etcdRetry is how long to wait after etcd has rejected a change for now. No event says when etcd would accept the
// change (members are connected for 5 s, a learner is in sync).
const etcdRetry = time.Second

// RetryDelayIfTransient reports whether the error only means "not yet", and how long to wait before retrying. Either
// etcd said so, or something changed since it was observed. Neither is a failure.
func RetryDelayIfTransient(err error) (after time.Duration, later bool) {
	if several, ok := err.(interface{ Unwrap() []error }); ok {
		for _, e := range several.Unwrap() {
			one, ok := RetryDelayIfTransient(e)
			if !ok {
				return 0, false
			}
			after = max(after, one)
		}
		return after, true
	}
	switch {
	case err == nil:
		return 0, false
	case NamespaceGone(err):
		return time.Minute, true
	case isTemporaryEtcdRefusal(err):
		return etcdRetry, true
	case errors.Is(err, errChanged), apierrors.IsConflict(err), apierrors.IsAlreadyExists(err), apierrors.IsNotFound(err),
		errors.Is(err, etcd.ErrExists), errors.Is(err, etcd.ErrNotLearner), errors.Is(err, etcd.ErrNotFound),
		errors.Is(err, etcd.ErrNotLeader):
		return 100 * time.Millisecond, true
	default:
		return 0, false
	}
}

// NamespaceGone reports whether the namespace is being deleted, so that nothing can be created in it.
func NamespaceGone(err error) bool {
	return errors.Is(err, errNamespaceGone) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}

func leaderUnreachableError(name string) error {
	return fmt.Errorf("no connection to the leader %s: %w", name, errChanged)
}
