package advice

// unfollowed has the actions that no test follows, with the reason.
var unfollowed = map[string]string{
	"RequestCertificateElsewhere": "it replaces the EtcdUser with a certificate from outside Kubernetes",
	"DeleteForeignLatch":          "only a race shows it, and the next reconcile reports an unreadable latch",
	"ApprovalUsed":                "it only explains; a loss with the ID of a recovered one cannot be caused",
	"UnmanagedMember":             "it is shown only while another problem costs the quorum, and does not bring that back",

	"CopyData":             copied,
	"CopyDataToNewCluster": copied,
	"CopyIfResponding":     copied,
	"KeepPods":             copied,
	"KeepPodsOf":           copied,
}

const copied = "it gives the cluster up for a manual copy with etcdctl and etcdutl, which the simulation does not model"
