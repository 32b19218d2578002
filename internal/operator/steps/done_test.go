package steps

import "testing"

func TestDone(t *testing.T) {
	for want, step := range map[string]Step{
		"Deleted Pod demo-1":                         DeletePod{Name: "demo-1"},
		"Started demo-0, demo-1":                     StartMembers{Members: []Launch{{Name: "demo-0"}, {Name: "demo-1"}}},
		"Transferred leadership from demo-0 to two":  MoveLeader{From: "demo-0", To: "two"},
		"Took demo-2 out of the Services":            Withdraw{Member: "demo-2"},
		"Began the recovery from quorum loss":        BeginRecovery{},
		"Began to defragment demo-1":                 Defragment{Member: "demo-1"},
		"Began to bootstrap 3 members of etcd 3.7.5": CreateLatch{Size: 3, Version: "3.7.5"},
		"Canceled the takeover":                      CancelTakeOver{},
	} {
		if got := DescribeExecuted(step); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
