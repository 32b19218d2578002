package state

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// ReseedKind says where the data of a new cluster comes from. A restore, a recovery and a takeover all use the same
// kind of record, fill one new volume, and then switch the latch ConfigMap to the new cluster.
type ReseedKind int

const (
	// KindNone is the kind of a nil Reseed.
	KindNone ReseedKind = iota
	// KindQuorumLoss starts from the volume or archive that the user approved, or empty.
	KindQuorumLoss
	// KindRestore starts from a backup.
	KindRestore
	// KindTakeover starts from a copy of a running etcd.
	KindTakeover
)

// Kind derives the kind from the stored record.
func (r *Reseed) Kind() ReseedKind {
	switch {
	case r == nil:
		return KindNone
	case r.Restore == nil:
		return KindQuorumLoss
	case r.Restore.Adopt == nil:
		return KindRestore
	default:
		return KindTakeover
	}
}

// ReseedKindProperties are the properties that differ between a restore, a recovery and a takeover.
type ReseedKindProperties struct {
	// FetchesData means that the data comes from outside the cluster, as Reseed.Restore describes, and that nothing
	// stops before it has arrived. Otherwise the members stop first, because their volumes are read.
	FetchesData bool
	// ReplacesCAs means that members and clients of the old cluster are locked out. Otherwise clients keep working.
	ReplacesCAs bool
	Words       MessageParts
}

// MessageParts are the phrases in status messages and events that differ between a restore, a recovery and a takeover.
type MessageParts struct {
	// Activity is the reason that the status conditions show during the operation, such as Restoring.
	Activity string
	// Name is what messages call the operation, such as "restore". Begin describes its first step, and Fill the copying of
	// the data.
	Name, Begin, Fill string
	// Asked is the phrase that names the spec field which requests the operation. Stop explains why a member's Pod is
	// deleted, and Filled announces that the data is on the new volume.
	Asked, Stop, Filled string
	// Edited is the phrase that explains why a restore, recovery or takeover is canceled after an edit of the spec, such
	// as "spec.recovery has changed".
	Edited string
}

var traits = map[ReseedKind]ReseedKindProperties{
	KindQuorumLoss: {ReplacesCAs: true, Words: MessageParts{
		Activity: v1alpha1.ReasonRecovering, Name: "recovery", Begin: "begin the recovery from quorum loss",
		Fill: "salvage the data", Filled: "the salvaged data is ready",
		Asked: "spec.recovery approves it", Stop: "the cluster is being recovered, and its volumes are kept",
		Edited: "spec.recovery has changed",
	}},
	KindRestore: {FetchesData: true, Words: MessageParts{
		Activity: v1alpha1.ReasonRestoring, Name: "restore", Begin: "begin the restore",
		Fill: "restore the data", Filled: "the restored data is ready",
		Asked: "spec.restore asks for it", Stop: "the restore replaces its data, and its volume is kept",
		Edited: "spec.restore, its EtcdArchive, spec.access or spec.version has changed",
	}},
	KindTakeover: {FetchesData: true, Words: MessageParts{
		Activity: v1alpha1.ReasonTakingOver, Name: "takeover", Fill: "fence and copy the source",
		Asked: "spec.adopt.takeOver approves it", Filled: "the source is copied, and none of its members responds",
	}},
}

// TrialWords describe a takeover that the user has not approved yet.
var TrialWords = MessageParts{
	Activity: v1alpha1.ReasonTrialCopy, Name: "trial copy", Begin: "begin the trial copy",
	Fill: "make a trial copy of the source", Asked: "spec.adopt asks for a trial copy, which only reads the source",
	Edited: "spec.adopt, spec.storage or spec.version has changed",
}

// restoreIfEmptyMessageParts describe a restore with ifEmpty: Start, which on the first day has nothing to restore.
func restoreIfEmptyMessageParts() MessageParts {
	words := traits[KindRestore].Words
	words.Name, words.Begin = "check for a backup", "begin the check for a backup"
	words.Fill = "check the storage for a backup to start from"
	return words
}

// Properties returns what sets this kind (restore, recovery or takeover) apart from the others.
func (k ReseedKind) Properties() ReseedKindProperties { return traits[k] }

// FetchesData reports whether r is a restore or a takeover; see ReseedKindProperties.
func (r *Reseed) FetchesData() bool { return r.Kind().Properties().FetchesData }

// MayStartEmpty reports whether r is a restore with ifEmpty: Start.
func (r *Reseed) MayStartEmpty() bool {
	return r.Kind() == KindRestore && r.Restore.Asked.StartsIfEmpty()
}

// MessageParts returns the phrases with which messages describe this restore, recovery or takeover.
func (r *Reseed) MessageParts() MessageParts {
	if r.Kind() == KindTakeover && r.Takeover.Trial == nil {
		return TrialWords
	}
	if r.MayStartEmpty() {
		return restoreIfEmptyMessageParts()
	}
	return r.Kind().Properties().Words
}

// CancelAdvice returns the instructions for canceling the restore, recovery or takeover r.
func (c *Cluster) CancelAdvice(r *Reseed) reasons.Action {
	switch kind := r.Kind(); {
	case kind == KindTakeover && r.Takeover.Trial != nil:
		return reasons.CancelTakeover
	case kind == KindTakeover:
		return reasons.UnblockTrialPod
	case kind == KindRestore && !c.Formed():
		return reasons.CorrectInitialRestore
	case kind == KindRestore:
		return reasons.CorrectOrCancelRestore
	default:
		return reasons.CancelRecovery.With(r.Object)
	}
}
