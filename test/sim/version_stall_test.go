package sim

import (
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func stallClusterVersion(r *draws, w *world) {
	w.upgradeWithHungLeaders(pick(r, "hung leaders", []int{1, 2, 5}), flip(r, "leader is preferred"))
}

// upgradeWithHungLeaders upgrades a cluster of etcd 3.5 whose next leaders do not raise the cluster version.
func (w *world) upgradeWithHungLeaders(hung int, preferred bool) {
	status := func() v1alpha1.EtcdClusterStatus { return w.cluster().Status }
	if releases.Minor(*status().Version) != "3.5" || len(status().Members) < 3 {
		return
	}
	leader, transfers := *status().Leader, 0
	if preferred {
		w.annotate(v1alpha1.AnnotationPreferredLeader, leader)
	}
	w.etcd.HangVersionMonitors(hung)
	w.steps(2)
	w.editVersion(defaultVersion)
	w.pace = 10 * time.Second
	for range 60 {
		if w.step(0); ptr.Deref(status().Leader, leader) != leader {
			leader, transfers = *status().Leader, transfers+1
		}
	}
	w.pace = tickLength
	switch {
	case hung <= 2 && *status().Version != defaultVersion:
		w.fail("the upgrade does not get past %d hung leaders: %s", hung, describeStatus(w.cluster()))
	case hung > 2 && (transfers != 2 || w.conditionReason(v1alpha1.ConditionActionRequired) != "NoProgress"):
		w.fail("%d transfers of leadership, want 2 and then NoProgress: %s", transfers, describeStatus(w.cluster()))
	}
	w.etcd.HangVersionMonitors(0)
}

func TestUpgrade_StalledClusterVersion(t *testing.T) {
	for name, hung := range map[string]int{"one transfer ends it": 1, "the next leader hangs too": 2, "all hang": 5} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3, release("3.5.35"))
			w.upgradeWithHungLeaders(hung, true)
			w.rest()
		})
	}
}

func versionStallMutants() []mutant {
	return []mutant{
		{
			name:   "leave a stalled cluster version alone",
			breaks: "an upgrade does not wait for a leader that never raises the cluster version",
			themes: "tools", focus: "cluster version",
			edits: []mutation{{planDir + "rules/upgrade/stall.go", "stall.Since.IsZero() ||", "stall.Since.IsZero() || MUTANT ||"}},
		},
		{
			name:   "try leaders without a budget",
			breaks: "a stalled cluster version costs at most two transfers of leadership",
			themes: "tools", focus: "cluster version",
			edits: []mutation{{planDir + "rules/upgrade/stall.go", "> versionTransfers", "> versionTransfers && !MUTANT"}},
		},
	}
}
