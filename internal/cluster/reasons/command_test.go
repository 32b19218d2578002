package reasons

import (
	"slices"
	"testing"
)

func TestSplitCommands(t *testing.T) {
	for _, want := range [][]string{
		{"no command"},
		{"run ", "kubectl get nodes", ""},
		{"run ", "kubectl get nodes", "."},
		{"run ", "kubectl get nodes", ", and then ", "kubectl get pv", ". It's done; see below"},
		{"(see ", "kubectl quorate explain undelete", ")"},
		{"Raise it: ", `kubectl -n a patch x.y.z b -p '{"a": "b, c. (d)"}'`, "; 2 more"},
		{"compare ", "for m in a b; do kubectl -n a exec $m -- etcdctl endpoint hashkv; done", ". Then wait"},
	} {
		message := ""
		for _, part := range want {
			message += part
		}
		if got := SplitCommands(message); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTarget_Complete(t *testing.T) {
	cluster, archive := Target{Namespace: "shop", Cluster: "demo"}, Target{"shop", "demo", "backup=demo"}
	for _, tt := range []struct {
		target        Target
		message, want string
	}{
		{cluster, "run kubectl quorate compact. Then wait", "run kubectl quorate compact demo -n shop. Then wait"},
		{cluster, "kubectl quorate ctl demo -- defrag", "kubectl quorate ctl demo -n shop -- defrag"},
		{cluster, "(see kubectl quorate archive list)", "(see kubectl quorate archive list -n shop)"},
		{cluster, "kubectl describe pvc", "kubectl describe pvc -n shop -l quorate.dev/cluster=demo"},
		{archive, "kubectl describe pod", "kubectl describe pod -n shop -l backup=demo"},
		{archive, "kubectl describe pvc", "kubectl describe pvc -n shop"},
		{cluster, "kubectl quorate top other -n web", "kubectl quorate top other -n web"},
		{cluster, "kubectl quorate explain undelete", "kubectl quorate explain undelete"},
		{cluster, "kubectl get storageclass", "kubectl get storageclass"},
	} {
		got := tt.target.Complete(tt.message)
		if again := tt.target.Complete(got); got != tt.want || again != got {
			t.Errorf("got %q, and then %q; want %q", got, again, tt.want)
		}
	}
}
