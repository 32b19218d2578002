package sim

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// vaultSource is the archive's name among the sources of a recovery.
const vaultSource = "archive/" + vaultName

// forkHistory restores all volumes and Pods from a copy after which the archive has more writes, and returns all
// archived writes. Clients then write to the restored members. The etcd model objects to any rollback, so only the
// archive knows the writes after the copy.
func (w *world) forkHistory(archivedLater, writtenSince int) []string {
	w.writeOnce()
	w.snapshot()
	w.archiveAll()
	for i := range archivedLater {
		w.losses.vault.values = append(w.losses.vault.values, fmt.Sprintf("archived-%d", i))
	}
	before := w.truth()
	for _, pod := range w.podsWithoutHelpers() {
		must(w.store.create(w.restoreCopy(pod)))
	}
	w.keepVolumes(before)
	w.steps(int(w.dns.ttl / tickLength)) // the copies cannot resolve each other until the DNS cache expires
	w.mustReach("the restored members serve", func() bool { return w.truth().quorate && w.cluster().Status.QuorumLoss != nil })
	for range writtenSince {
		w.writeOnce()
	}
	return w.losses.vault.values
}

// archiveFork has the archiver continue in a second lineage, which is the longer one by now.
func (w *world) archiveFork() {
	w.archiveAll()
	w.losses.vault.abandoned = "earlier"
}

// approveUnread approves the plan for volumes that are not read yet, and returns the operator's second question. The
// result is empty if another cluster has started without one.
func (w *world) approveUnread() string {
	lost := w.formed
	w.agree(completely)
	asked := func() bool {
		loss := w.cluster().Status.QuorumLoss
		return loss != nil && len(loss.Sources) > 0 && w.requiredAction() != ""
	}
	w.mustReach("a recovery or a second question", func() bool { return w.formed != lost || asked() })
	if w.formed != lost {
		return ""
	}
	return w.requiredAction()
}

var printedSource = regexp.MustCompile(`--source ([\w/-]+)`)

// restoreBehindArchive forks the history, and checks that the user is asked, and gets the side that they choose.
func restoreBehindArchive(r *draws, w *world) {
	lost, later, since := w.formed, number(r, "archived", 1, 6), number(r, "written", 1, 8)
	archiverRuns, command := flip(r, "archiver runs"), number(r, "command", 0, 1)
	archived := w.forkHistory(later, since)
	if archiverRuns && since >= later {
		w.archiveFork()
		archived = w.losses.vault.values
	}
	if w.approveUnread() == "" {
		w.fail("the recovery gave up one side of a fork without asking")
		return
	}
	printed := printedSource.FindAllStringSubmatch(fmt.Sprint(w.cluster().Status.QuorumLoss.Plan), -1)
	if len(printed) == 0 {
		w.fail("the plan offers no side of the fork: %s", w.cluster().Status.QuorumLoss.Plan)
		return
	}
	source := printed[command%len(printed)][1]
	w.agreeTo(source, completely)
	w.mustReach("the recovery ends", func() bool { return w.formed != lost && w.truth().quorate })
	if source == vaultSource {
		w.checkHolds(archived)
	} else {
		w.checkHolds(w.etcd.AcknowledgedWrites(lost))
	}
}

func TestAdvice_ForkedHistory(t *testing.T) {
	for name, tt := range map[string]struct {
		later, since  int
		secondLineage bool
		choice, other string
	}{
		"the archive is chosen":          {6, 1, false, vaultSource, "PVC demo-"},
		"a volume is chosen":             {6, 1, false, `demo-\d`, "lineage lineage of " + vaultSource},
		"the volumes passed the archive": {2, 6, false, vaultSource, "PVC demo-"},
		"the archive has their lineage":  {2, 6, true, `demo-\d`, "lineage earlier of " + vaultSource},
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3)
			kept := w.forkHistory(tt.later, tt.since)
			if tt.secondLineage {
				w.archiveFork()
			}
			w.approveUnread()
			if tt.choice != vaultSource {
				kept = w.etcd.AcknowledgedWrites(w.formed)
			}
			w.follow(advice.Follows(t, reasons.ChooseHistory), func(text string) {
				printed := regexp.MustCompile("--source (" + tt.choice + ")").FindStringSubmatch(text)
				w.agreeTo(printed[1], completely)
			})
			w.checkHolds(kept)
			w.shows("writes that only " + tt.other)
			if status := describeStatus(w.cluster()); says(status, "you can delete them") {
				t.Errorf("the status advises deleting one side of the fork: %s", status)
			}
			w.follow(advice.Follows(t, reasons.FetchGivenUpWrites), w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Recovery = nil }))
		})
	}
}

func TestRecovery_Fork_SingleMemberLosesTheVote(t *testing.T) {
	w := atRestWith(t, 1)
	archived := w.forkHistory(6, 1)
	if w.approveUnread() == "" || !says(w.cluster().Status.QuorumLoss.MayBeLost, "writes that only demo-0 has") {
		t.Fatalf("the user is not told what the archive lacks: %s", describeStatus(w.cluster()))
	}
	w.agree(completely)
	w.rest()
	w.checkHolds(archived)
}

func TestRecovery_Fork_RestoreReplacesBothSides(t *testing.T) {
	w := atRestWith(t, 3)
	w.forkHistory(2, 6)
	w.archiveFork()
	if asked := w.approveUnread(); !says(asked, "--in-place --archive vault --lineage earlier") {
		t.Fatalf("no restore is offered: %s", asked)
	}
	w.askRestore(4, withConsent)
	w.rest()
	w.checkHolds(archived(4))
}

func TestRecovery_Fork_NoneIfTheMembersContinueTheArchive(t *testing.T) {
	w := atRestWith(t, 3)
	lost, archived := w.formed, w.forkHistory(0, 3)
	if asked := w.approveUnread(); asked != "" {
		t.Fatalf("one approval is not enough: %s", asked)
	}
	w.rest()
	w.checkHolds(slices.Concat(archived, w.etcd.AcknowledgedWrites(lost)))
}

// forkMutants let a recovery choose between two histories by itself.
func forkMutants() []mutant {
	broken := func(name, old, mutated string) mutant {
		return mutant{
			name: name, breaks: "where two histories have different writes, the user chooses", themes: "tools", focus: "behind the archive",
			edits: []mutation{{"internal/cluster/podresult/data_witness.go", old, mutated}},
		}
	}
	return []mutant{
		broken("let restored volumes outvote the archive", `return b.Lineage == "" &&`, `return (b.Lineage == "" || MUTANT) &&`),
		broken("overlook an abandoned lineage", `if same && other.Abandoned != "" {`, `if same && other.Abandoned != "" && !MUTANT {`),
	}
}
