package backups

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

var (
	firstSeed = flag.Uint64("first-seed", 0, "first seed of TestSequences")
	seeds     = flag.Uint64("seeds", 0, "number of seeds of TestSequences")
	// defaultSeeds is raised by the tag integration.
	defaultSeeds uint64 = 10
)

const (
	sequenceLength = 14
	// settling is how many rounds an edit may take to show in the status.
	settling = 6
)

// sequence plays random steps, and judges each status by what the model has stored.
type sequence struct {
	*world
	random *rand.Rand
	played []string
	// broken are the claims that were already reported.
	broken []string
	keys   string
	paused bool
	// served is when the cluster last took writes.
	served time.Time
	// judged is where the backups of the EtcdArchive with that UID must be. Nothing can try an edit during hibernation,
	// so only Proven reflects it until the cluster wakes.
	judged    place
	judgedUID types.UID
	// healthy means that the archive was Ready when it last settled, and only harmless steps have followed.
	healthy bool
}

func TestSequences(t *testing.T) {
	t.Parallel()
	for i := range cmp.Or(*seeds, defaultSeeds) {
		t.Run(fmt.Sprint(*firstSeed+i), func(t *testing.T) {
			t.Parallel()
			q := newSequence(t, *firstSeed+i)
			for range sequenceLength {
				q.play(steps[q.random.IntN(len(steps))])
			}
			q.repair()
		})
	}
}

func newSequence(t *testing.T, seed uint64) *sequence {
	q := &sequence{world: newWorld(t), random: rand.New(rand.NewPCG(seed, 0)), keys: "first"}
	q.schedulesTests, q.slow = true, q.random.IntN(2) == 0
	q.create(keySecret(q.keys))
	q.setEncryption(q.random.IntN(2) == 0)
	if q.random.IntN(4) > 0 {
		q.inBucket("")
	}
	if q.random.IntN(3) > 0 {
		q.schedule(q.anySchedule())
	}
	return q
}

func (q *sequence) note(text string) { q.played = append(q.played, text) }

// play takes a step. The next one may follow before the status has settled.
func (q *sequence) play(s step) {
	q.note(s.name)
	q.healthy = q.healthy && s.harmless && (q.stopped || s.name == "hibernate")
	s.do(q)
	if rounds := q.random.IntN(8); rounds < 3 {
		q.note(fmt.Sprintf("(%d rounds)", rounds))
		q.rounds(rounds)
		q.healthy = q.healthy && q.stopped
		return
	}
	q.rounds(settling)
	q.checkSettled()
	q.healthy = q.is(v1alpha1.ConditionReady) && !q.is(v1alpha1.ConditionActionRequired) && !q.cronJobFrozen &&
		q.credentialsWork()
}

// rounds runs the world, and checks the claims that hold at all times.
func (q *sequence) rounds(count int) {
	for range count {
		if q.run(1); !q.stopped {
			q.served = q.now
		}
		a := q.archive()
		if !q.isHibernated() || a.UID != q.judgedUID {
			q.judged, q.judgedUID = placeOf(a.Spec.Destination), a.UID
		}
		q.checkArchive(a)
		q.checkBackups()
	}
}

func (q *sequence) isHibernated() bool {
	c := cluster()
	return q.stopped && q.has(c) && ptr.Deref(c.Spec.Hibernated, false)
}

func (q *sequence) credentialsWork() bool {
	s3 := q.archive().Spec.Destination.S3
	return s3 == nil || !q.isRevoked(s3.CredentialsSecret.Name)
}

// claim reports the first time that a claim does not hold.
func (q *sequence) claim(text string, holds bool) {
	if holds || slices.Contains(q.broken, text) {
		return
	}
	q.broken = append(q.broken, text)
	var conditions string
	for _, c := range q.archive().Status.Conditions {
		conditions += fmt.Sprintf("\n%s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message)
	}
	q.t.Errorf("broken claim: %s\nafter: %s%s", text, strings.Join(q.played, ", "), conditions)
}

func (q *sequence) checkArchive(a *v1alpha1.EtcdArchive) {
	s := a.Status
	if meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
		stored, keys := q.storageAt(q.judged), q.keyIDs(a.Spec.Encryption != nil)
		needed := q.served.Add(-2 * tick)
		if s.NewestSnapshot != nil {
			needed = s.NewestSnapshot.Time.Time
		}
		own := stored.lineagesOf(q.clusterID)
		q.claim("a Ready archive has backups of the cluster at its location", len(own) > 0)
		q.claim("a Ready archive is as recent as it says", len(own) == 0 || !own[len(own)-1].until.Before(needed))
		q.claim("today's keys decrypt a Ready archive", stored.locked(keys) == nil || !stored.locked(keys).Open)
	}
	if meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProven) {
		q.claim("Proven refers to today's location", slices.ContainsFunc(q.today().proofs, s.LastProvenTime.Time.Equal))
	}
	for _, stored := range q.stores {
		q.claim("a cluster has one lineage at each location", len(stored.lineagesOf(q.clusterID)) <= 1)
	}
	q.claim("a healthy archive stays Ready and quiet through hibernation",
		!q.healthy || !q.stopped || (q.is(v1alpha1.ConditionReady) && !q.is(v1alpha1.ConditionActionRequired)))
}

func (q *sequence) checkBackups() {
	for _, obj := range q.list(&v1alpha1.EtcdBackupList{}) {
		conditions := obj.(*v1alpha1.EtcdBackup).Status.Conditions
		if !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReady) {
			continue
		}
		message, anywhere, there := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady).Message, false, false
		for p, stored := range q.stores {
			if _, has := stored.named[string(obj.GetUID())]; has {
				anywhere, there = true, there || (strings.Contains(message, p.container) && strings.Contains(message, p.server))
			}
		}
		q.claim("retention keeps a Ready EtcdBackup", anywhere)
		q.claim("a Ready EtcdBackup is where its message says", there || !anywhere)
	}
}

// checkSettled checks the claims that need a Pod to run first.
func (q *sequence) checkSettled() {
	if q.stopped || !q.is(v1alpha1.ConditionReady) {
		return
	}
	q.claim("the credentials of a Ready archive work", q.credentialsWork())
	c := keeper()
	q.claim("the CronJob of a Ready archive runs while the cluster serves", q.has(c) && !*c.Spec.Suspend)
}

// repair removes all causes. Nothing that the archive remembers may keep it from recovering.
func (q *sequence) repair() {
	q.note("repair")
	q.healthy, q.cronJobFrozen = false, false
	q.pause(false)
	q.hibernate(false)
	q.renameSecret("valid")
	if q.archive().Spec.Snapshots != nil {
		q.schedule("@daily")
	}
	q.rounds(settling)
	before, after := keeper(), keeper()
	q.has(before)
	q.now = q.now.Add(25 * time.Hour)
	q.rounds(settling)
	q.claim("a repaired archive is Ready and Proven", q.is(v1alpha1.ConditionReady) && q.is(v1alpha1.ConditionProven))
	q.claim("an idle CronJob is not written", q.has(after) && after.ResourceVersion == before.ResourceVersion)
	wanted := map[string]bool{}
	for _, b := range q.list(&v1alpha1.EtcdBackupList{}) {
		wanted[string(b.GetUID())] = true
	}
	for id, b := range q.today().named {
		q.claim("a deleted EtcdBackup is released", wanted[id] || b.owner != string(q.archive().UID))
	}
}
