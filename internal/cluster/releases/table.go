package releases

// The bugs that code asks about by name.
var (
	StaleVoters = &Bug{
		Effect: "a restarted member can forget a membership change, which can lead to two leaders",
		Source: "`ClusterVersionSet`", FixedIn: Fixes{"3.6": Unfixed, "3.7": "3.7.0"},
		Response: WorkAround, Handling: "Makes members save raft snapshots, and replaces one that is already affected",
	}
	RejectedTransaction = &Bug{
		Effect: "a transaction that is rejected for one of its reads still writes on the other members",
		Source: "etcd-io/etcd#18667", FixedIn: Fixes{"3.5": Unfixed, "3.6": Unfixed, "3.7": "3.7.0"},
		Response: Detect, Handling: "Compares the members' data",
	}
	UnreadableOldLog = &Bug{
		Effect: "a member panics on log entries that etcd 3.5 wrote",
		Source: "`etcdserver/apply/apply.go`", FixedIn: Fixes{"3.7": "3.7.4"},
		Response: WorkAround, Handling: "Makes members save a snapshot before an upgrade to any 3.7",
	}
	UndecidedVersion = &Bug{
		Effect: "a hung peer can keep a new cluster from deciding its cluster version, which blocks an upgrade",
		Source: "`getVersion`", FixedIn: Fixes{"3.5": Unfixed, "3.6": "3.6.0"},
		Response: WorkAround, Handling: "Transfers leadership before the upgrade",
	}
	LeftoverCopies = &Bug{
		Effect: "the temporary file of an interrupted defragmentation is never deleted",
		Source: "`cleanupSnapdir`", FixedIn: Fixes{"3.7": Unfixed},
		Response: WorkAround, Handling: "Counts the file as used space",
	}
	AlarmSkipsPermissions = &Bug{
		Effect: "an alarm turns off the checks of deletes and user changes, so any user can become root",
		Source: "etcd-io/etcd#22386", FixedIn: Fixes{"3.4": Unfixed, "3.5": "3.5.36"},
		Response: RefuseTenants,
	}
	EmptyRangeEnd = &Bug{
		Effect: "an empty `range_end` is checked as one key, but reads all keys from there on",
		Source: "`mkGteRange`", FixedIn: Fixes{"3.5": "3.5.37", "3.6": "3.6.18"},
		Response: WarnTenants,
	}
)

// known is the table of etcd's bugs. Run make generate after a change. A newly found bug must not refuse a release or a
// tenant that is accepted today, so give it a warning.
var known = Bugs{
	StaleVoters,
	RejectedTransaction,
	UnreadableOldLog,
	UndecidedVersion,
	LeftoverCopies,
	AlarmSkipsPermissions,
	EmptyRangeEnd,
	{
		Effect: "a member that crashes right after its only peer was removed never regains its quorum",
		Source: "`WAL.Save`", FixedIn: Fixes{"3.5": Unfixed, "3.6": Unfixed, "3.7": "3.7.0"},
		Response: WorkAround, Handling: "Adds a log entry after each removal",
	},
	{
		Effect:   "learner promotions are lost, or repairs are rejected in the next minor version",
		Source:   "etcd-io/etcd#19557, #20793 and others",
		FixedIn:  Fixes{"3.5": "3.5.32", "3.6": "3.6.14", "3.7": "3.7.2"},
		Response: Refuse,
	},
	{
		Effect: "a defragmentation can corrupt data",
		Source: "etcd-io/etcd#20650", FixedIn: Fixes{"3.5": "3.5.23", "3.6": "3.6.5"},
		Response: Refuse,
	},
	{
		Effect: "a read can return stale data",
		Source: "etcd-io/etcd#20418", FixedIn: Fixes{"3.5": "3.5.28", "3.6": "3.6.9"},
		Response: Refuse,
	},
	{
		Effect: "an open-ended watch reads beyond the permitted keys",
		Source: "GHSA-xg4h-6gfc-h4m8", FixedIn: Fixes{"3.5": "3.5.33", "3.6": "3.6.14", "3.7": "3.7.1"},
		Response: RefuseTenants,
	},
	{
		Effect: "a power loss after a defragmentation can bring back a member's old database",
		Source: "`defrag`", FixedIn: Fixes{"3.5": "3.5.37", "3.6": "3.6.18", "3.7": "3.7.5"},
		Response: Warn,
	},
	{
		Effect: "a power loss can discard a snapshot that a member has just received",
		Source: "etcd-io/etcd#22314", FixedIn: Fixes{"3.5": "3.5.35", "3.6": "3.6.15", "3.7": "3.7.2"},
		Response: Warn,
	},
	{
		Effect: "a member can panic if it receives two snapshots in quick succession",
		Source: "etcd-io/etcd#18055", FixedIn: Fixes{"3.6": Unfixed, "3.7": Unfixed},
		Response: Document,
	},
	{
		Effect: "a watch progress request can deadlock a member",
		Source: "etcd-io/etcd#22184", FixedIn: Fixes{"3.6": Unfixed, "3.7": Unfixed},
		Response: Document,
	},
	{
		Effect: "a keys-only read returns lease 0 for keys that have a lease",
		Source: "etcd-io/etcd#22209", FixedIn: Fixes{"3.7": Unfixed},
		Response: Document,
	},
	{
		Effect: "compacted watchers stay queued when many watchers lag",
		Source: "etcd-io/etcd#22295", FixedIn: Fixes{"3.6": Unfixed, "3.7": Unfixed},
		Response: Document,
	},
}
