package view

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// State is a one-word summary of a cluster.
type State string

// States, from most to least severe.
const (
	// Down means that the cluster has no quorum.
	Down State = "DOWN"
	// Unwatched means that the operator is not running. Member health then comes from Pod readiness.
	Unwatched State = "UNWATCHED"
	// Unknown means that the operator cannot reach the cluster, or that it is down and the Pods cannot be read. The
	// cluster may still be serving.
	Unknown State = "UNKNOWN"
	// Restoring means that a restore or disaster recovery is in progress.
	Restoring State = "RESTORING"
	// TakingOver means that the cluster has not yet taken over the source of spec.adopt, which may be serving.
	TakingOver State = "MOVING"
	// Starting means that the cluster has not had quorum since it was created or woken.
	Starting State = "STARTING"
	// Degraded means that the cluster is available, but a member is unhealthy or slow, or an alarm is raised.
	Degraded State = "DEGRADED"
	// Waiting means that the cluster is available and the operator is waiting for something.
	Waiting State = "WAITING"
	// Paused means that the cluster is available but not being reconciled.
	Paused State = "PAUSED"
	// Working means that the cluster is available and the operator is changing it.
	Working State = "WORKING"
	// Deleting means that the EtcdCluster is being deleted.
	Deleting State = "DELETING"
	// Serving means that the cluster matches its spec.
	Serving State = "SERVING"
	// Hibernated means that the cluster is stopped by spec.hibernated.
	Hibernated State = "HIBERNATED"
)

// order ranks the states by severity.
var order = []State{
	Down, Unwatched, Unknown, Restoring, TakingOver, Starting, Degraded, Waiting, Paused, Working, Deleting, Serving,
	Hibernated,
}

// Serves reports whether clients are served, as far as that is known.
func (s State) Serves() bool {
	return s == Serving || s == Working || s == Waiting || s == Degraded || s == Paused || s == Unwatched
}

// Cluster is the view of one cluster.
type Cluster struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Version   string `json:"version,omitempty"`
	State     State  `json:"state"`
	// Act reports whether manual action is required. Advice describes it.
	Act    bool   `json:"act"`
	Advice string `json:"advice"`
	// ActBefore is the deadline for the action; nil if it is needed now, or not at all.
	ActBefore *time.Time `json:"actBefore,omitempty"`
	// Also lists other problems that need manual action.
	Also []string `json:"also,omitempty"`
	// IfItLasts is a problem that may still clear by itself, and what to do if it does not.
	IfItLasts string `json:"ifItLasts,omitempty"`
	// Busy is what stands out in the members' load right now.
	Busy []string `json:"busy,omitempty"`
	// Fixes say what to do about those parts of Busy that have a usual cause.
	Fixes []string `json:"fixes,omitempty"`
	// Rejected are the clients that keep failing to connect or to log in.
	Rejected []Rejection `json:"rejected,omitempty"`
	// Summary describes quorum health in a short phrase.
	Summary string `json:"summary"`
	// Message is the operator's description of the current step or problem, if any.
	Message string `json:"message,omitempty"`
	// Reason is the condition reason, which selects the runbook.
	Reason string `json:"reason,omitempty"`
	// Since is when the state began, and Until the next moment at which something happens by itself.
	Since *time.Time `json:"since,omitempty"`
	Until *time.Time `json:"until,omitempty"`
	// DownSince is when the outage began, if the operator reports one. Its cause may be older.
	DownSince *time.Time `json:"downSince,omitempty"`

	// Connection is nil while the cluster does not serve. Scripts read status.endpoints instead.
	Connection *Connection `json:"-"`
	// Origin says where the first data came from.
	Origin string `json:"origin,omitempty"`
	// Notes are reminders of settings that are easy to forget, such as spec.paused.
	Notes    []string    `json:"notes,omitempty"`
	Quorum   Quorum      `json:"quorum"`
	Members  []Member    `json:"members"`
	Archives []Archive   `json:"archives,omitempty"`
	Recent   []Happening `json:"recent,omitempty"`
	// Backup sums up the archives. Open reports whether any Pod can read and write.
	Backup Backup `json:"backup"`
	Open   bool   `json:"open,omitempty"`
	// OldVolumes are the PVCs of former members, as after a rollback.
	OldVolumes []string `json:"oldVolumes,omitempty"`
	// LostVolumes reports whether a hibernated cluster has lost a volume.
	LostVolumes bool `json:"lostVolumes,omitempty"`
	// Authentication reports whether the operator has enabled etcd authentication.
	Authentication bool   `json:"authentication,omitempty"`
	Users          []User `json:"users,omitempty"`
	// Client is the user of the Secret NAME-client-tls. Like Unmanaged, it is nil without authentication.
	Client    *User           `json:"client,omitempty"`
	Unmanaged *UnmanagedUsers `json:"unmanagedUsers,omitempty"`
	// Missing is what could not be read and would be shown here.
	Missing []Gap `json:"missing,omitempty"`

	// UID tells a recreated cluster from the former one.
	UID types.UID `json:"-"`
	// Edited reports whether the cluster looks calm only because the status is that of an earlier spec.
	Edited bool `json:"-"`
	// BackupUnchecked says why the state of the backups is unknown; empty if it is known.
	BackupUnchecked string `json:"-"`

	// undated reports whether the Message has no time in the status. Since is then that of the State alone.
	undated bool
	// recommendation is what the operator recommends while the Message is a notice.
	recommendation string
}

// Archive is the view of one of the cluster's EtcdArchives.
type Archive struct {
	Name string `json:"name"`
	// OK reports whether backups are current and the last restore test, if any, passed.
	OK bool `json:"ok"`
	// Starting reports whether it is not OK only because it is starting normally.
	Starting bool `json:"starting,omitempty"`
	// Act reports whether manual action is required. Message describes it.
	Act     bool   `json:"act,omitempty"`
	Message string `json:"message"`
	// From is the earliest time that can be restored.
	From *time.Time `json:"from,omitempty"`
	// Until is the latest. It is set only once backups fail.
	Until *time.Time `json:"until,omitempty"`
	// TestPassed is when a restore test last passed, and TestFailed when one has failed since.
	TestPassed *time.Time `json:"testPassed,omitempty"`
	TestFailed *time.Time `json:"testFailed,omitempty"`
	Gaps       int        `json:"gaps,omitempty"`

	// failingSince is when its first condition turned false; nil if that is not known.
	failingSince *time.Time
}

// Happening is a recent event.
type Happening struct {
	Time    time.Time `json:"time"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
	Warning bool      `json:"warning,omitempty"`
}

// ArchiveWaits reports whether one of the cluster's archives needs manual action.
func (c Cluster) ArchiveWaits() bool {
	return slices.ContainsFunc(c.Archives, func(a Archive) bool { return a.Act })
}

// Health is the exit code for scripts: 0 if the cluster matches its spec, 1 if it is available but changing or waiting,
// its backups need action, or it has lost a volume while hibernated, and 2 if it is unavailable.
func (c Cluster) Health() int {
	switch {
	case c.LostVolumes, c.State == Hibernated && c.ArchiveWaits():
		return 1
	case c.State == Hibernated, c.State == Deleting, c.State == Serving && !c.Act && !c.ArchiveWaits():
		return 0
	case c.State.Serves():
		return 1
	default:
		return 2
	}
}

// Health is the worst Health of all clusters.
func (o Overview) Health() int {
	worst := 0
	for _, c := range o.Clusters {
		worst = max(worst, c.Health())
	}
	return worst
}

func viewOf(k Known, obj *v1alpha1.EtcdCluster) Cluster {
	c := Cluster{Namespace: obj.Namespace, Name: obj.Name, UID: obj.UID, Missing: k.Unread}
	c.Version, c.Origin = ptr.Deref(obj.Status.Version, ""), ptr.Deref(obj.Status.Origin, "")
	c.Members = members(k, obj)
	c.Quorum = quorumOf(k, obj, c.Members)
	c.setHeadline(k, obj)
	c.LostVolumes = c.State == Hibernated && reasons.ReportsLostData(obj.Status.Waits)
	c.OldVolumes = oldVolumes(k, obj, c.Members)
	c.Rejected = ongoing(withoutBackupPods(k), k.Time)
	c.discountArchivers(k)
	c.setBusy()
	c.Summary, c.Connection = c.whoServes(obj)+c.scalingTarget(obj), connectionOf(obj, c.State)
	if c.State == TakingOver {
		// Members that are not meant to run yet are not unhealthy.
		c.Members = slices.DeleteFunc(c.Members, func(m Member) bool { return m.Node == "" })
	}
	c.Notes = notes(obj, c.Message)
	if c.recommendation != "" {
		c.Notes = append(c.Notes, c.recommendation)
	}
	c.Archives = archives(k, obj)
	c.Authentication, c.Users = permissions.HasAuthentication(obj), usersOf(k, obj)
	c.setOtherUsers(obj)
	if c.Advice == nothingToDo && c.RefusedText() != "" {
		c.Advice = NothingUrgent
	}
	c.setProtection(k, obj)
	c.Recent = recent(k, obj)
	return c
}
