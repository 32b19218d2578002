package plan_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// latestMarked is the latest revision of the clusters that withMarks builds.
const latestMarked = 4000

func markAt(revision int64, minutesAgo time.Duration, inUse string) state.HistoryMark {
	size := resource.MustParse(inUse)
	return state.HistoryMark{Revision: revision, At: statetest.Now.Add(-minutesAgo * time.Minute).Unix(), InUse: size.Value()}
}

// withMarks has a quota of 3276.8 MiB: 20% of it is 655.4 MiB, 60% is 1966.1 MiB, 70% is 2293.8 MiB, and 95% is 3113 MiB.
// Its members have run for a day.
func withMarks(inUse string, marks ...state.HistoryMark) *statetest.Builder {
	return statetest.Formed(3).Volumes("8Gi").Database(inUse, inUse, 0, 1, 2).With(func(c *state.Cluster) {
		c.Latch.History.Marks = marks
		for i := range c.Members {
			c.Members[i].Probe.Revision, c.Members[i].Pod.RunningFor = latestMarked, 24*time.Hour
		}
	})
}

func compactedTo(revision int64, ago time.Duration) func(*state.Cluster) {
	return func(c *state.Cluster) {
		c.Latch.History.Compacted, c.Latch.History.CompactedAt = revision, c.Now.Add(-ago).Unix()
	}
}

func lastCompaction(o state.BackgroundOperation) func(*state.Cluster) {
	return func(c *state.Cluster) { c.Etcd.Compaction = o }
}

func memoryLimitedTo(mebibytes int64) func(*state.Cluster) {
	return func(c *state.Cluster) {
		for _, m := range c.Members {
			m.Pod.Memory.Limit = mebibytes << 20
		}
	}
}

func keepingRevisions(n int64) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Maintenance = &v1alpha1.MaintenanceSpec{KeepRevisions: &n} }
}

func archiverBehind(c *state.Cluster) { c.ArchiverBehind = true }

// markedSince has three marks, of which the oldest has that age, and the newest has the present size.
func markedSince(minutes time.Duration, least, inUse string) *statetest.Builder {
	return withMarks(inUse, markAt(1000, minutes, least), markAt(2000, minutes/2, inUse), markAt(3000, 0, inUse))
}

func TestSpace_History_SpanEnds(t *testing.T) {
	one := func(ago time.Duration, from, to string) *statetest.Builder {
		return withMarks(to, markAt(1000, ago, from))
	}
	// Its oldest mark is compacted.
	three := func(ago time.Duration, least, from, to string) *statetest.Builder {
		return withMarks(to, markAt(1000, 200, least), markAt(2000, 100, least), markAt(3000, ago, from)).With(compactedTo(1000, ago*time.Minute))
	}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		marked  bool
	}{
		"not in a small database":                  {withMarks("15Mi"), false},
		"the first at 16 MiB":                      {withMarks("16Mi"), true},
		"after 30 minutes and 16 MiB":              {one(30, "16Mi", "32Mi"), true},
		"not sooner":                               {one(29, "16Mi", "600Mi"), false},
		"not with less, however long it takes":     {one(99999, "16Mi", "31Mi"), false},
		"not without a write":                      {withMarks("32Mi", markAt(latestMarked, 30, "16Mi")), false},
		"at a sixteenth of a large database":       {three(30, "1024Mi", "1024Mi", "1088Mi"), true},
		"not before that":                          {three(30, "1024Mi", "1024Mi", "1087Mi"), false},
		"a burst does not make the database large": {three(30, "32Mi", "1024Mi", "1040Mi"), true},
		"at once at a fifth of the quota":          {one(0, "16Mi", "672Mi"), true},
		"not just below it":                        {one(0, "16Mi", "671Mi"), false},
		"if another span would not fit":            {three(0, "2700Mi", "2700Mi", "2907Mi"), true},
		"not while it would":                       {three(0, "2700Mi", "2700Mi", "2906Mi"), false},
		"at 1% of a quota that is full of keys":    {three(0, "3120Mi", "3120Mi", "3153Mi"), true},
		"not at each write there":                  {three(0, "3120Mi", "3120Mi", "3152Mi"), false},
		"unless it has filled unobserved":          {one(0, "3120Mi", "3120Mi"), true},
		"at a 24th of the memory limit":            {one(0, "16Mi", "26Mi").With(memoryLimitedTo(240)), true},
		"not below that":                           {one(0, "16Mi", "25Mi").With(memoryLimitedTo(240)), false},
		"nor below a sixteenth of the database":    {three(0, "800Mi", "800Mi", "849Mi").With(memoryLimitedTo(960)), false},
		"the fullest member counts":                {one(30, "16Mi", "16Mi").Database("32Mi", "32Mi", 2), true},
		"also while a voter is down":               {one(30, "16Mi", "32Mi").Crash(2), true},
		"not with a retention":                     {withMarks("16Mi").Spec(autoCompacted("Periodic", "1h")), false},
		"not if the spec forbids compactions":      {withMarks("16Mi").Spec(keepingHistory), false},
	} {
		t.Run(name, func(t *testing.T) {
			record, _ := ensureLike(plan.Next(row.cluster.Build()), steps.RecordHistory{}).(steps.RecordHistory)
			if marked := record.History.NewestRevision() == latestMarked; marked != row.marked {
				t.Errorf("a new mark: %t, want %t: %+v", marked, row.marked, record)
			}
		})
	}
}

func TestSpace_History_MarksAreRecorded(t *testing.T) {
	a, b, c := markAt(1000, 90, "32Mi"), markAt(2000, 60, "40Mi"), markAt(3000, 30, "48Mi")
	sized := func(inUse string) *statetest.Builder {
		return withMarks(inUse, a, b, c).With(compactedTo(1000, time.Hour))
	}
	record := func(marks ...state.HistoryMark) steps.Step {
		at := statetest.Now.Add(-time.Hour).Unix()
		return steps.RecordHistory{History: state.HistoryRecord{Marks: marks, Compacted: 1000, CompactedAt: at}}
	}
	now := markAt(latestMarked, 0, "64Mi")
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    steps.Step
	}{
		"the oldest gives way":                {sized("64Mi"), record(b, c, now)},
		"its size stays for an archiver":      {sized("64Mi").With(archiverBehind), record(markAt(2000, 60, "32Mi"), c, now)},
		"growth counts from the freed size":   {sized("33Mi"), record(a, b, markAt(3000, 30, "33Mi"))},
		"once the compaction has ended":       {sized("33Mi").With(lastCompaction(state.BackgroundOperation{Running: true})), nil},
		"a few freed pages cause no write":    {sized("47Mi"), nil},
		"marks beyond restored volumes go":    {withMarks("64Mi", a, b, markAt(latestMarked+1, 0, "64Mi")), steps.RecordHistory{}},
		"and so does a compaction beyond":     {withMarks("1Mi").With(compactedTo(latestMarked+1, 0)), steps.RecordHistory{}},
		"a compaction that is due goes first": {withMarks("64Mi", a, b, c), nil},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(row.want, ensureLike(plan.Next(row.cluster.Build()), steps.RecordHistory{})); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestSpace_History_Compaction(t *testing.T) {
	due := func() *statetest.Builder { return markedSince(60, "16Mi", "48Mi") }
	done := func() *statetest.Builder { return due().With(compactedTo(1000, 20*time.Minute)) }
	restarted := func(b *statetest.Builder, ago time.Duration, slots ...int) *statetest.Builder {
		for _, slot := range slots {
			b.Member(slot, func(m *state.Member) { m.Pod.RunningFor = ago })
		}
		return b
	}
	failed := func(ago time.Duration) func(*state.Cluster) { return lastCompaction(endedAgo(ago, "lost")) }
	usual, early := steps.Compact{Revision: 1000}, steps.Compact{Revision: 1000, Early: true}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    steps.Step
	}{
		"to the oldest of three marks":        {due(), usual},
		"not with two":                        {withMarks("48Mi", markAt(1000, 600, "16Mi"), markAt(2000, 0, "48Mi")), nil},
		"only once":                           {done(), nil},
		"the last hour stays":                 {markedSince(59, "16Mi", "1966Mi"), nil},
		"unless it may take 60% of the quota": {markedSince(1, "16Mi", "1967Mi"), early},
		"or an eighth of the memory limit":    {markedSince(1, "10Mi", "30Mi").With(memoryLimitedTo(240)), early},
		"but not less":                        {markedSince(1, "10Mi", "29Mi").With(memoryLimitedTo(240)), nil},
		"32 MiB stay":                         {markedSince(600, "16Mi", "31Mi"), nil},
		"unless the memory limit is smaller":  {markedSince(600, "10Mi", "30Mi").With(memoryLimitedTo(240)), usual},

		"not if the spec forbids it":        {due().Spec(keepingHistory), nil},
		"not with a retention":              {due().Spec(autoCompacted("Periodic", "72h")), nil},
		"even if the alarm may compact":     {due().Spec(autoCompacted("Periodic", "72h")).Spec(compactable), nil},
		"keepRevisions keeps more":          {due().Spec(keepingRevisions(2501)), steps.Compact{Revision: 500}},
		"or everything":                     {due().Spec(keepingRevisions(5000)), nil},
		"but never less":                    {due().Spec(keepingRevisions(1)), usual},
		"not while the data differs":        {due().With(reportedFor(0, reasons.HashesDiffer.Problem())), nil},
		"not during an alarm":               {due().NoSpace(1), nil},
		"not without a majority":            {due().Crash(1).Crash(2), nil},
		"not during a defragmentation":      {due().Member(1, func(m *state.Member) { m.Defragmentation.Running = true }), nil},
		"while a voter is down":             {due().Crash(2), usual},
		"while a learner is not in sync":    {due().Replicas(5).Learner(3).Launch(3).Crash(3), usual},
		"not while one runs":                {due().With(lastCompaction(state.BackgroundOperation{Running: true})), nil},
		"not right after the last":          {due().With(lastCompaction(endedAgo(9*time.Second, ""))), nil},
		"again a minute after a failure":    {done().With(failed(time.Minute)), usual},
		"and no sooner":                     {done().With(failed(59 * time.Second)), nil},
		"that of a past alarm is not tried": {withMarks("1Mi").With(compactedTo(3990, 0)).With(failed(time.Hour)), nil},

		"it waits for an archiver":          {markedSince(600, "16Mi", "2293Mi").With(archiverBehind), nil},
		"up to 70% of the quota":            {markedSince(600, "16Mi", "2294Mi").With(archiverBehind), usual},
		"also beside many keys and a limit": {markedSince(600, "1000Mi", "1199Mi").With(archiverBehind).With(memoryLimitedTo(2400)), nil},
		"until it grows by a 12th of that":  {markedSince(600, "1000Mi", "1200Mi").With(archiverBehind).With(memoryLimitedTo(2400)), usual},

		"one revision more after a restart": {restarted(done(), 5*time.Minute, 0), steps.Compact{Revision: 1001}},
		"not while a rollout may go on":     {restarted(done(), 4*time.Minute, 0), nil},
		"not if no member has the hash":     {restarted(done(), 5*time.Minute, 0, 1, 2), nil},
		"not after an earlier restart":      {restarted(done(), 21*time.Minute, 0), nil},
		"not while a voter is down":         {restarted(done(), 5*time.Minute, 0).Crash(2), nil},
		"not one that keepRevisions needs":  {restarted(done(), 5*time.Minute, 0).Spec(keepingRevisions(3001)), nil},
		"not beyond the latest revision":    {restarted(due().With(compactedTo(latestMarked, time.Hour)), 5*time.Minute, 0), nil},
		"not after a client's compaction":   {restarted(withMarks("1Mi"), 5*time.Minute, 0), nil},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(row.want, ensureLike(plan.Next(row.cluster.Build()), steps.Compact{})); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestSpace_History_CompactionDelaysOnlyDefragmentation(t *testing.T) {
	due := func() *statetest.Builder { return markedSince(60, "16Mi", "48Mi") }
	running := lastCompaction(state.BackgroundOperation{Running: true})
	scenarios{
		"it begins":     {cluster: due(), ensures: []steps.Step{steps.Compact{Revision: 1000}}},
		"it runs":       {cluster: due().With(running)},
		"it has failed": {cluster: due().With(lastCompaction(endedAgo(time.Second, "lost"))), pending: []string{"AsSpecified: retried | lost"}},
	}.run(t)
	warnings{
		"a failure is no alarm": {cluster: markedSince(60, "16Mi", "2400Mi").With(lastCompaction(endedAgo(time.Second, "lost")))},
	}.run(t)
	if _, adds := plan.Next(due().Replicas(5).With(running).Build()).Step.(steps.AddLearner); !adds {
		t.Error("a scale-up waits for the compaction")
	}
	fragmented := func() *statetest.Builder { return due().Database("400Mi", "48Mi", 1) }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		waits   bool
	}{
		"begins":    {fragmented(), true},
		"runs":      {fragmented().With(running), true},
		"has ended": {fragmented().With(compactedTo(1000, time.Hour)), false},
	} {
		if d := plan.Next(row.cluster.Build()); (d.Activity != v1alpha1.ReasonDefragmenting) != row.waits {
			t.Errorf("the compaction %s: the activity is %q, with the step %v", name, d.Activity, d.Step)
		}
	}
}
