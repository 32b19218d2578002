package sim

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/test/etcdmodel"
)

// tally counts how many schedules reached each rule, step, fault and action.
type tally struct {
	Schedules int
	Reached   map[string]int
}

func newTally() tally { return tally{Reached: map[string]int{}} }

func (t *tally) count(c *coverage) {
	t.Schedules++
	for name, n := range c.reached() {
		t.Reached[name] += min(n, 1)
	}
}

func (t *tally) add(other tally) {
	t.Schedules += other.Schedules
	for name, n := range other.Reached {
		t.Reached[name] += n
	}
}

func (t tally) String() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(t.Reached)) {
		fmt.Fprintf(&b, "%6d  %s\n", t.Reached[name], name)
	}
	return b.String()
}

// unreached are rules and steps that no schedule reaches, each with the reason.
var unreached = map[string]string{
	"rule guards.Deleting":                   "the model of Kubernetes deletes an EtcdCluster at once; the end-to-end tests see it go",
	"rule guards.StrayVolumes":               "no schedule creates an ephemeral cluster in place of one with volumes",
	"rule guards.WrongClusterID":             noIntruder,
	"step UpdateStart":                       noIntruder,
	"rule guards.UnmanagedMember":            noIntruder,
	"rule guards.AuthRequired":               noIntruder,
	"rule rollout.ProtectRestartingPods":     "it reports nothing, and only keeps the PDB raised",
	"rule agreement.HoldChangesOnDifference": "no schedule leaves running members with different data; TestCompareData_* do",
	"rule takeover.GuardPreviousData":        "no schedule replaces another chart's etcd; TestTakeoverAdvice_PreviousData does",
	"rule takeover.ReportOverdueRollBack":    "no schedule delays a rollback for that long; advice_takeover_test.go does",
	"rule certificates.WatchExpiry":          "no schedule lets a certificate age that cannot be renewed; TestCertificates_* do",
	"rule upgrade.ReportHeldUpgrade":         "no schedule sets maintenance.upgrades; TestUpgradeWindow does",
	"step RequestCertificates":               "no schedule uses cert-manager; the end-to-end tests do",
	"step RecordVolumeVersion":               noFormer,
	"step RecordSizeInSpec":                  noFormer,

	"action the PriorityClass high is created again with a higher value": "only the schedules of mutants play it",
}

const (
	noIntruder = "no schedule changes etcd behind the operator's back; internal/operator/plan has tables"
	noFormer   = "no object was left by a former release; controllers/etcdcluster/testdata has some"
)

// checkCoverage fails for every rule, step, fault and action that no schedule reached, and for every excuse that is no
// longer needed. The schedules in testdata/coverage count too. They reach what is too rare to be generated.
func checkCoverage(t *testing.T, seen tally) {
	t.Helper()
	for _, file := range stored(t, "coverage") {
		seen.count(checkStored(t, file, false).seen)
	}
	write(t, filepath.Join(moduleRoot(t), "bin", "sim", "coverage.log"), seen.String())
	wanted := map[string][]string{"rule": plan.Rules(), "step": act.Steps(), "fault": allFaults()}
	for _, a := range allActions(newWorld(1)) {
		wanted["action"] = append(wanted["action"], a.name)
	}
	for _, kind := range slices.Sorted(maps.Keys(wanted)) {
		for _, name := range wanted[kind] {
			name = kind + " " + name
			switch reason, excused := unreached[name]; {
			case seen.Reached[name] == 0 && !excused:
				t.Errorf("%q never happened: find a schedule for testdata/coverage with -sim.reach, or list it in unreached", name)
			case seen.Reached[name] > 0 && excused:
				t.Errorf("%q happened, although it is listed as unreached (%s): take it off the list", name, reason)
			}
		}
	}
	t.Logf("bin/sim/coverage.log has the coverage of %d schedules; %d rules and steps are excused", seen.Schedules, len(unreached))
}

// allFaults are the faults and outcomes that must occur.
func allFaults() []string {
	names := []string{
		injected, mirrored, inWindow, crashed, "CORRUPT names " + namedByRelease, "CORRUPT names " + another, "CORRUPT names " + noMember,
		restoreFails, restoredNew, restoredOver, takenBackEarly, takenBackLate, repairedFirst,
		startedEmpty, cameBack, stanzaAdded, waitedRefused, userEdited, accessEdited,
		tookOver, finishedAlone, sourceReturns, endsWith + v1alpha1.ReasonTakeOverCanceled,
		endsWith + v1alpha1.ReasonSourceStillFenced, endsWith + v1alpha1.ReasonTakeOverRefused,
	}
	faults := []fault{
		{crash: true}, {crash: true, after: true}, {other: true}, {evicted: 1},
		{what: etcdmodel.DropRequest}, {what: etcdmodel.LoseReply},
	}
	for _, how := range refusals() {
		faults = append(faults, fault{refusal: how})
	}
	for _, a := range interrupting(newWorld(1)) {
		faults = append(faults, fault{meanwhile: &interruption{name: a.name}})
	}
	for _, f := range faults {
		names = append(names, f.String())
	}
	for _, how := range admissionRefusals() {
		names = append(names, "a Pod is not created: "+how)
	}
	return names
}
