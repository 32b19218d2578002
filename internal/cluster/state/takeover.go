package state

import (
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
)

// DefaultMaxPause is the default of spec.adopt.maxPause. It is below the 120 s after which the liveness probe of
// Bitnami's chart can restart a Pod whose writes the takeover has stopped.
const DefaultMaxPause = 90 * time.Second

// TakeoverOrigin names the running etcd that a restore takes over. Its JSON is part of a stored format.
type TakeoverOrigin struct {
	Endpoints    []string              `json:"endpoints"`
	ClientSecret *v1alpha1.AdoptSecret `json:"clientSecret,omitempty"`
}

// Takeover records the progress of a takeover: what has happened so far to the source, the running etcd that is being
// replaced. Its JSON is part of a stored format. Each field but Return is set once.
type Takeover struct {
	// Trial is the trial copy that the user has approved. Invariant: it is recorded before a Pod can set the fence, so
	// while it is nil, the source has only been read.
	Trial *TrialCopy `json:"trial,omitempty"`
	// Fence is the member ID of the alarm with which the takeover stops the source's writes. It is recorded with Trial,
	// because the spec that it follows from can change.
	Fence uint64 `json:"fence,omitempty"`
	// FencedAt is when the alarm that stops the source etcd's writes (the fence) was raised.
	FencedAt time.Time `json:"fencedAt,omitzero"`
	// Copy describes the final copy, which was taken while the source etcd's writes were stopped.
	Copy *podresult.SourceReport `json:"copy,omitempty"`
	// LaterWrites reports whether the source etcd was seen to have accepted writes after the switch to the copy, before
	// the first member started.
	LaterWrites bool `json:"laterWrites,omitempty"`
	// Canceled says why the takeover was canceled, and Lifted whether the alarm that stopped the source etcd's writes has
	// been cleared since.
	Canceled string `json:"canceled,omitempty"`
	Lifted   bool   `json:"lifted,omitempty"`
	// Intact reports whether the source etcd still had the takeover's alarm after the takeover was canceled, which proves
	// that it has all earlier data. The source's cluster ID proves nothing: an etcd that lost its volumes comes back empty
	// with the same ID.
	Intact bool `json:"intact,omitempty"`
	// Return is the latest time at which the source etcd proved, for a rollback, that it runs with its data.
	Return *RollbackSourceProof `json:"return,omitempty"`
	// RolledBack reports whether this cluster was given up, to return to the source etcd that it had replaced. Invariant:
	// it is recorded before the fence is lifted, and no member starts once it is. Resumed reports whether the fence has
	// been lifted.
	RolledBack bool `json:"rolledBack,omitempty"`
	Resumed    bool `json:"resumed,omitempty"`
}

// RollbackSourceProof is the proof that the source of a takeover runs again with its data. Only then are the members
// stopped for a rollback.
type RollbackSourceProof struct {
	At time.Time `json:"at"`
	// Generation is the EtcdCluster's metadata.generation. A rollback that is canceled and requested again needs a new
	// proof.
	Generation int64 `json:"generation"`
}

// TrialCopy is the result of a takeover's trial copy, which only reads the source.
type TrialCopy struct {
	podresult.SourceReport
	Keys int       `json:"keys"`
	At   time.Time `json:"at"`
}

// TakeoverSource is what the operator itself has found out about the running etcd that a takeover replaces.
type TakeoverSource struct {
	// Problem says why the credentials for the source etcd cannot be read.
	Problem string
	// Conflicts are objects of other owners, such as the source etcd's, with names that the cluster needs. They are only
	// looked up before the takeover is approved.
	Conflicts []string
	// Services are the aliases that a tool manages, and Needs the objects in the spec that one of those tools manages too.
	// They are only looked up before the takeover is approved.
	Services, Needs []ToolManagedObject
	// Policies are the NetworkPolicies that would block the source's clients. They are only looked up between the trial
	// copy and the approval.
	Policies BlockingNetworkPolicies
	// Rejected is Kubernetes' error for the first object of the takeover that it refused in a dry run; see
	// plan.TakeoverObjects.
	Rejected string
	// Answering are the URLs at which the source etcd may still serve clients.
	Answering []string
	// Stopping are the Answering URLs at which the source accepts no more connections, and only serves open streams.
	Stopping []string
	// Unproven are the members' URLs at which the source has not identified itself since this operator started. The
	// operator has not seen their streams end, and does not know their last answers.
	Unproven []string
	// SilentSince is when this operator first found that no URL answers; zero while one does.
	SilentSince time.Time
	// Revision is the highest revision that the source etcd has reported.
	Revision int64
	// Answer is the source's state as its quorum confirmed it; nil if it was not asked, or if that failed with Err. Once
	// there is a final copy, it is the last answer since then.
	Answer *TakeoverSourceStatus
	Err    string
	// Returned reports whether the source etcd responds again after this cluster has replaced it.
	Returned bool
}

// BlockingNetworkPolicies names the NetworkPolicies that would keep the clients of the etcd that is being taken over
// from the members.
type BlockingNetworkPolicies struct {
	Egress, Ingress []string
	// LeaveMembersOpen reports whether NetworkPolicies protect that etcd, and none would protect the members.
	LeaveMembersOpen bool
	// Unknown says which NetworkPolicies could not be checked, and why.
	Unknown string
}

// ToolManagedObject is an object, such as "Service etcd", and the tool that manages it, such as "Helm release shop".
type ToolManagedObject struct{ Object, By string }

// TakeoverSourceStatus is the state of the etcd that is being taken over, as its quorum has confirmed it.
type TakeoverSourceStatus struct {
	// Fenced reports whether the source has the alarm with which this takeover stops writes. Alarms are its other alarms.
	Fenced       bool
	Alarms       []Alarm
	Revision     int64
	AuthRevision uint64
}

// Trial returns the trial copy that the user has approved or, before the approval, the copy that has just finished. It
// is nil if there is none.
func (r *Reseed) Trial() *TrialCopy {
	if r.Takeover.Trial != nil {
		return r.Takeover.Trial
	}
	s := r.SeedPod
	if s == nil || s.Terminating || s.Report == nil || s.Report.Source == nil {
		return nil
	}
	return &TrialCopy{SourceReport: *s.Report.Source, Keys: s.Report.Digest.Keys, At: s.Ended.UTC()}
}

// SourceMemberURLs returns the URLs of the individual members of the etcd that is being taken over, from the final copy
// or else from the trial.
func (r *Reseed) SourceMemberURLs() []string {
	report := r.Takeover.Copy
	if trial := r.Trial(); report == nil && trial != nil {
		report = &trial.SourceReport
	}
	return report.MemberURLs()
}

// SourceURLs returns the URLs at which a Pod in the cluster's namespace has reached the etcd that is being taken over.
// They include the members' own, because a member whose writes are stopped can fail its readiness probe, and so drop
// out of its Service.
func (r *Reseed) SourceURLs() []string {
	trial := r.Trial()
	if trial == nil {
		return nil
	}
	var urls []string
	for i, url := range r.Restore.Adopt.Endpoints {
		if !slices.Contains(trial.Unreached, i) {
			urls = append(urls, url)
		}
	}
	for _, url := range append(trial.MemberURLs(), r.SourceMemberURLs()...) {
		if !slices.Contains(urls, url) {
			urls = append(urls, url)
		}
	}
	return urls
}

// IsTakeoverCanceled reports whether r is a takeover whose copy can never start, because the latch ConfigMap has begun
// another bootstrap than the takeover's (r.From) without switching to the copy.
func (c *Cluster) IsTakeoverCanceled(r *Reseed) bool {
	return r.Kind() == KindTakeover && c.Latch != nil && r.From != c.Latch.Token &&
		(BaseToken(r.From) == BaseToken(c.Latch.Token) || r.Takeover.Lifted)
}

// Takeover returns the record of the takeover that is canceled or under way, or that gave the cluster its data; nil if
// there is none. A record that a deleted predecessor left behind does not count for a new cluster.
func (c *Cluster) Takeover() *Reseed {
	if i := slices.IndexFunc(c.Reseeds, c.IsTakeoverCanceled); i >= 0 {
		return c.Reseeds[i]
	}
	if r := c.ActiveReseed(); r.Kind() == KindTakeover {
		return r
	}
	var last *Reseed
	for _, r := range c.Reseeds {
		if r.Kind() == KindTakeover && r.Takeover.Copy != nil && c.Formed() &&
			(last == nil || r.HasReplacedOldCluster(c.Latch)) {
			last = r
		}
	}
	return last
}

// TakeoverAwaitsFirstMember reports whether the latch ConfigMap has switched to the copy of r, but its first member has
// no Pod yet, or waits for the VolumeHolderPod to unlock the database file.
func (c *Cluster) TakeoverAwaitsFirstMember(r *Reseed) bool {
	waits := len(c.Pods()) == 0 || (c.Holder != nil && c.Holder.Locks && !c.Etcd.Serving)
	return r.Kind() == KindTakeover && r.Takeover.Copy != nil && r.HasReplacedOldCluster(c.Latch) && !r.Finished && waits
}

// AsksRollBack reports whether spec.adopt.rollBack is set.
func (c *Cluster) AsksRollBack() bool {
	a := c.Object.Spec.Adopt
	return a != nil && a.RollBack != nil && *a.RollBack
}

// RollingBack reports whether the cluster returns, or has returned, to the etcd that it had replaced in a takeover.
func (c *Cluster) RollingBack() bool {
	r := c.Takeover()
	return r != nil && r != c.ActiveReseed() && !c.IsTakeoverCanceled(r) && (r.Takeover.RolledBack || c.AsksRollBack())
}

// StoppedForRollBack reports whether the members stop, or stay stopped, for a rollback.
// Invariant: a member that serves is stopped only after the source has shown that it runs with its data.
func (c *Cluster) StoppedForRollBack() bool {
	if !c.RollingBack() {
		return false
	}
	r := c.Takeover()
	shown := r.Takeover.Return != nil && r.Takeover.Return.Generation == c.Object.Generation
	return shown || r.Takeover.RolledBack || c.TakeoverAwaitsFirstMember(r)
}

// MaxPause is how long a takeover may keep the source etcd's writes stopped (spec.adopt.maxPause).
func (c *Cluster) MaxPause() time.Duration {
	if a := c.Object.Spec.Adopt; a != nil && a.MaxPause != nil && a.MaxPause.Duration > 0 {
		return a.MaxPause.Duration
	}
	return DefaultMaxPause
}

// PauseDeadline is when the takeover is canceled unless the source etcd has shut down; zero until that etcd's writes
// are stopped.
func (c *Cluster) PauseDeadline(r *Reseed) time.Time {
	if r.Takeover.FencedAt.IsZero() {
		return time.Time{}
	}
	return r.Takeover.FencedAt.Add(c.MaxPause())
}
