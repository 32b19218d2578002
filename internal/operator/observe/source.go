package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/textfile"
	"github.com/quorate/quorate/internal/etcd/source"
)

const (
	// askTimeout bounds a request to the etcd that is taken over (the source). askInPause applies after the copy, when it
	// could delay the switch: a source that is being stopped has no quorum, and does not respond.
	askTimeout = 5 * time.Second
	askInPause = time.Second
	// returnInterval is the shortest time between two checks whether a source that was replaced runs again.
	returnInterval = 30 * time.Second
)

// takeoverSourceMemory is what the operator remembers about the etcd that one takeover copies (the source).
type takeoverSourceMemory struct {
	record types.UID
	// watching reports whether the operator may hold open watches on the source etcd.
	watching    bool
	silentSince time.Time
	// last is the source etcd's last reported revision and alarms, since its data was copied for the final time.
	last *state.TakeoverSourceStatus
	// returned reports whether the source answered when it was last checked after the switch.
	returned bool
	checked  time.Time
	policies networkPoliciesCheck
}

// takeoverSourceReader makes one observation of the etcd that is taken over (the source).
type takeoverSourceReader struct {
	sources source.Client
	live    client.Reader
	c       *state.Cluster
	r       *state.Reseed
	access  source.Access
	known   *takeoverSourceMemory
	// namespaces are those in which the operator has permissions; empty means all.
	namespaces []string
}

// readTakeoverSource fills in c.Source. That is the state of the etcd that spec.adopt names (the source). The operator
// dials only the URLs at which the trial Pod, which makes a read-only test copy from the cluster's namespace, reports
// that it has reached the source.
func (o *Observer) readTakeoverSource(ctx context.Context, c *state.Cluster) error {
	r, key, known := c.Takeover(), clusterKey(c), &o.memoryOf(c).source
	if r == nil || o.Sources == nil {
		o.forgetTakeoverSource(key, known)
		return nil
	}
	watches := r.Trial() != nil && (r == c.ActiveReseed() || c.TakeoverAwaitsFirstMember(r)) && !c.RollingBack()
	if known.record != r.UID || (known.watching && !watches) {
		o.forgetTakeoverSource(key, known)
	}
	known.record, known.watching = r.UID, watches
	s := takeoverSourceReader{sources: o.Sources, live: o.Live, c: c, r: r, known: known, namespaces: o.Namespaces}
	if c.RollingBack() {
		s.askSourceDuringRollback(ctx)
		return nil
	}
	if r != c.ActiveReseed() && !c.IsTakeoverCanceled(r) && !watches {
		s.checkIfSourceRunsAgain(ctx)
		return nil
	}
	s.readCredentials(ctx)
	if watches {
		s.watchURLs(ctx)
	}
	return s.readForNextTakeoverStep(ctx)
}

func (o *Observer) forgetTakeoverSource(cluster string, known *takeoverSourceMemory) {
	if known.watching {
		o.Sources.Forget(cluster)
	}
	*known = takeoverSourceMemory{}
}

// readForNextTakeoverStep adds what the next decision about the takeover depends on.
func (s *takeoverSourceReader) readForNextTakeoverStep(ctx context.Context) error {
	switch t, spec := s.r.Takeover, s.c.Object.Spec.Adopt; {
	case s.c.IsTakeoverCanceled(s.r):
		if t.Trial != nil && s.r.SeedPod == nil {
			s.askRevisionAndAlarms(ctx, askTimeout)
		}
	case t.Trial == nil:
		if s.r.Trial() != nil && spec != nil && spec.TakeOver != nil {
			s.askRevisionAndAlarms(ctx, askTimeout)
		}
		s.findManagingTools(ctx)
		s.readNetworkPolicies(ctx)
		return s.findNameConflicts(ctx)
	case t.Copy != nil && s.r.Volume != nil && s.r.Volume.Started:
		s.askSourceWhileWritesBlocked(ctx)
	case t.FencedAt.IsZero() && s.r.SeedPod != nil && s.r.SeedPod.Report == nil:
		s.askRevisionAndAlarms(ctx, askTimeout)
	}
	return nil
}

// SourceAccess returns how to reach the etcd that the takeover r copies, and a problem with its Secret, if there is
// one.
func SourceAccess(
	ctx context.Context, live client.Reader, c *state.Cluster, r *state.Reseed,
) (a source.Access, problem string, err error) {
	a = source.Access{URLs: r.SourceURLs(), Namespace: c.Object.Namespace}
	ref := r.Restore.Adopt.ClientSecret
	if ref == nil {
		return a, "", nil
	}
	var secret corev1.Secret
	switch err := getObject(ctx, live, c, ref.Name, &secret); {
	case apierrors.IsNotFound(err):
		return a, "Secret " + ref.Name + " does not exist", nil
	case err != nil:
		return a, "", fmt.Errorf("read the Secret of spec.adopt: %w", err)
	}
	a.Secret = map[string][]byte{}
	for key, value := range secret.Data {
		a.Secret[key] = textfile.Decode(value) // as the Pod that copies the source does
	}
	if key := ref.PasswordKey; key != nil {
		password, found := a.Secret[*key]
		if !found {
			return a, "Secret " + ref.Name + " has no key " + *key, nil
		}
		a.Secret[jobs.SourcePasswordKey] = password
	}
	return a, "", nil
}

// readCredentials reads the Secret for connecting to the etcd that is taken over. An error does not fail the
// observation, because a takeover must still be canceled on time.
func (s *takeoverSourceReader) readCredentials(ctx context.Context) {
	access, problem, err := SourceAccess(ctx, s.live, s.c, s.r)
	if err != nil {
		problem = state.StripVaryingErrorParts(err.Error())
	}
	s.access, s.c.Source = access, &state.TakeoverSource{Problem: problem}
}

// watchURLs holds a watch on every URL of the etcd that is taken over, and records which watches are still open.
func (s *takeoverSourceReader) watchURLs(ctx context.Context) {
	found, members := s.c.Source, s.r.SourceMemberURLs()
	for _, p := range s.sources.Watch(ctx, clusterKey(s.c), s.access, s.r.Trial().ClusterID) {
		// The old names may lead to the first member by now, which does not identify itself while it waits for the holder
		// Pod's lock.
		if p.Answers && (!p.Unidentified || len(s.c.Pods()) == 0) {
			found.Answering = append(found.Answering, p.URL)
		}
		if p.Stopping {
			found.Stopping = append(found.Stopping, p.URL)
		}
		if !p.Proven && slices.Contains(members, p.URL) {
			found.Unproven = append(found.Unproven, p.URL)
		}
		found.Revision = max(found.Revision, p.Revision)
	}
	if len(found.Answering) > 0 {
		s.known.silentSince = time.Time{}
	} else if s.known.silentSince.IsZero() {
		s.known.silentSince = s.c.Now
	}
	found.SilentSince = s.known.silentSince
}

func (s *takeoverSourceReader) askRevisionAndAlarms(ctx context.Context, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	answer, err := s.sources.Ask(ctx, s.access, s.r.Trial().ClusterID)
	if err != nil {
		s.c.Source.Err = state.StripVaryingErrorParts(err.Error())
		return
	}
	fence := s.r.Takeover.Fence
	found := &state.TakeoverSourceStatus{
		Fenced: fence != 0 && answer.Fenced(fence), Revision: answer.Revision, AuthRevision: answer.AuthRevision,
	}
	for _, a := range answer.Alarms {
		if fence == 0 || a != source.Fence(fence) {
			found.Alarms = append(found.Alarms, state.Alarm{Type: string(a.Type), ID: a.MemberID})
		}
	}
	s.c.Source.Answer = found
}

// askSourceWhileWritesBlocked asks the etcd that is taken over (the source) for its state after the final copy, while
// its writes are blocked (fenced). It keeps the last answer, which shows whether the copy is complete once the source
// has stopped. It does not wait for a source that cannot have a quorum.
func (s *takeoverSourceReader) askSourceWhileWritesBlocked(ctx context.Context) {
	found, members := s.c.Source, s.r.SourceMemberURLs()
	running := slices.DeleteFunc(slices.Clone(members), func(url string) bool {
		return !slices.Contains(found.Answering, url) || slices.Contains(found.Stopping, url)
	})
	if len(running) >= quorum.Majority(len(members)) {
		s.askRevisionAndAlarms(ctx, askInPause)
	}
	if found.Answer != nil {
		s.known.last = found.Answer
	}
	found.Answer = s.known.last
}

// checkIfSourceRunsAgain finds out whether the etcd that was taken over has been started again after clients were
// switched to this cluster. It checks for as long as spec.adopt is set.
func (s *takeoverSourceReader) checkIfSourceRunsAgain(ctx context.Context) {
	if s.c.Object.Spec.Adopt == nil {
		return
	}
	if s.r.Finished && s.c.Etcd.Serving && s.c.AllVotersHealthy() && s.c.Now.Sub(s.known.checked) >= returnInterval {
		s.readCredentials(ctx)
		presences := s.sources.Watch(ctx, clusterKey(s.c), s.access, s.r.Trial().ClusterID)
		s.sources.Forget(clusterKey(s.c))
		s.known.checked = s.c.Now
		s.known.returned = slices.ContainsFunc(presences, func(p source.Presence) bool { return p.Answers && p.Proven }) ||
			s.hasRunningPod(ctx)
	}
	s.c.Source = &state.TakeoverSource{Returned: s.known.returned}
}

// hasRunningPod reports whether a Pod of the etcd that was taken over (the source) is running. That detects a source
// that cannot be asked, because its Pod DNS names now lead to this cluster's members.
func (s *takeoverSourceReader) hasRunningPod(ctx context.Context) bool {
	return slices.ContainsFunc(certs.PodNames(s.c.Object), func(name string) bool {
		host, service, _ := strings.Cut(name, ".")
		var pod corev1.Pod
		return getObject(ctx, s.live, s.c, host, &pod) == nil && pod.Spec.Subdomain == service &&
			pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil
	})
}

// askSourceDuringRollback asks the etcd that was taken over for its state during a rollback to that etcd: before this
// cluster's members stop, and again once they have all stopped.
func (s *takeoverSourceReader) askSourceDuringRollback(ctx context.Context) {
	s.known.returned = false
	if !s.c.StoppedForRollBack() || (!s.r.Takeover.Resumed && len(s.c.Pods()) == 0) {
		s.readCredentials(ctx)
		s.askRevisionAndAlarms(ctx, askTimeout)
	}
}

// findNameConflicts looks for objects of others with the names of the cluster's Pods, Services and PodDisruptionBudget.
// The cache does not have them.
func (s *takeoverSourceReader) findNameConflicts(ctx context.Context) error {
	name := s.c.Object.Name
	var failed error
	check := func(kind, object string, into client.Object) {
		switch err := getObject(ctx, s.live, s.c, object, into); {
		case apierrors.IsNotFound(err):
		case err != nil:
			failed = errors.Join(failed, fmt.Errorf("check for %s %s: %w", kind, object, err))
		case into.GetLabels()[metadata.LabelCluster] != name:
			s.c.Source.Conflicts = append(s.c.Source.Conflicts, kind+" "+object)
		}
	}
	for slot := range s.c.Replicas() {
		check("Pod", metadata.MemberName(name, slot), &corev1.Pod{})
		check("Service", metadata.MemberServiceName(name, slot), &corev1.Service{})
	}
	check("Service", metadata.ClientServiceName(name), &corev1.Service{})
	check("Service", metadata.PeerServiceName(name), &corev1.Service{})
	if len(certs.Aliases(s.c.Object)) > 0 {
		check("Service", metadata.DNSProbeServiceName(name), &corev1.Service{})
	}
	check("PodDisruptionBudget", metadata.PDBName(name), &policyv1.PodDisruptionBudget{})
	return failed
}
