package releases

// The bugs that code asks about by name.
var (
	StaleVoters = &Bug{
		Effect: "a restarted member can forget a membership change, which can lead to two leaders",
		Source: "`ClusterVersionSet`", FixedIn: Fixes{"3.6": Unfixed},
		Response: WorkAround, Handling: "Makes members save a snapshot first",
	}
	RejectedTransaction = &Bug{
		Effect: "a transaction that is rejected for one of its reads still writes on the other members",
		Source: "etcd-io/etcd#18667", FixedIn: Fixes{"3.5": Unfixed, "3.6": Unfixed},
		Response: Detect, Handling: "Compares the members' data",
	}
)

// known is the table of etcd's bugs.
var known = Bugs{
	StaleVoters,
	RejectedTransaction,
}
