package scenario

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/traffic"
)

// restTime is long enough for the operator to treat the cluster as idle.
const restTime = 45 * time.Second

// drawOperations returns the day-to-day operations in a random order, and the given steps among them in theirs. They
// begin and end with three members. Each round asks for other values than the one before.
func drawOperations(random *rand.Rand, round int, among ...Step) []Step {
	rotate := edit(fmt.Sprintf(`{"tls": {"caRotation": "round-%d"}}`, round))
	steps := interleave(random, among,
		[]Step{{Name: "3 to 5", begin: edit(`{"replicas": 5}`)}, {Name: "5 to 3", begin: edit(`{"replicas": 3}`)}},
		[]Step{editSettings(random, round)},
		[]Step{{Name: "rotate CAs", begin: rotate, done: (*scenario).rotated}},
		[]Step{{Name: "replace", begin: (*scenario).replace, done: (*scenario).replaced}},
	)
	loads := []traffic.Load{traffic.Large, traffic.Idle, traffic.Steady, traffic.Steady}
	for i, n := range random.Perm(len(steps)) {
		steps[i].load = loads[n%len(loads)]
	}
	steps = slices.Insert(steps, random.IntN(len(steps)+1), Step{Name: "rest", load: traffic.Idle, delay: restTime})
	return slices.Insert(steps, random.IntN(len(steps)+1),
		Step{Name: "hibernate", begin: edit(`{"hibernated": true}`), spared: fault.Member, stopsAll: true},
		Step{Name: "wake", begin: edit(`{"hibernated": false}`), stopsAll: true})
}

// interleave merges the sequences at random, and keeps the order within each.
func interleave(random *rand.Rand, sequences ...[]Step) (steps []Step) {
	var turns []int
	for i, sequence := range sequences {
		turns = append(turns, slices.Repeat([]int{i}, len(sequence))...)
	}
	for _, n := range random.Perm(len(turns)) {
		i := turns[n]
		steps, sequences[i] = append(steps, sequences[i][0]), sequences[i][1:]
	}
	return steps
}

// editSettings expands the volumes and restarts all members. The snapshot count may rise or fall.
func editSettings(random *rand.Rand, round int) Step {
	const spec = `{"storage": {"size": "%d"}, "etcd": {"snapshotCount": %d},
		"podTemplate": {"spec": {"resources": {"requests": {"memory": "%dMi"}}}}}`
	count := []int{500, 2000, 20000}[random.IntN(3)]
	return Step{Name: "edit", done: (*scenario).allRestarted, begin: func(s *scenario, ctx context.Context) error {
		return edit(fmt.Sprintf(spec, s.Objects().Cluster.Spec.Storage.Size.Value()+256<<20, count, 128+round))(s, ctx)
	}}
}

func addUser() Step {
	return Step{Name: "users", begin: (*scenario).createUser, meanwhile: (*scenario).becomeUser}
}
