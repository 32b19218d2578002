package plan_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func maintain(m v1alpha1.MaintenanceSpec) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Maintenance = &m }
}

func defragmentations(d v1alpha1.Defragmentation) func(*v1alpha1.EtcdClusterSpec) {
	return maintain(v1alpha1.MaintenanceSpec{Defragmentation: &d})
}

// window of an hour, in which members may be defragmented.
func window(schedule string) func(*v1alpha1.EtcdClusterSpec) {
	return maintain(v1alpha1.MaintenanceSpec{Window: &v1alpha1.MaintenanceWindow{
		Schedule: schedule, Duration: &metav1.Duration{Duration: time.Hour},
	}})
}

func TestDefragmentation(t *testing.T) {
	// At 12:00 UTC; demo-0 leads.
	three := func() *statetest.Builder { return statetest.Formed(3).Volumes("8Gi") }
	fragmented := func(slots ...int) *statetest.Builder { return three().Database("1Gi", "400Mi", slots...) }
	ended := func(d time.Duration, err string) *statetest.Builder {
		return fragmented(1).Member(1, func(m *state.Member) { m.Defragmentation = endedAgo(d, err) })
	}
	single := func() *statetest.Builder {
		return statetest.Formed(1).Replicas(1).Volumes("8Gi").Database("1Gi", "400Mi", 0)
	}
	scenarios{
		"a file that is half unused":      {cluster: fragmented(2), step: defragment(three(), 2)},
		"followers one at a time":         {cluster: fragmented(0, 1, 2), step: defragment(three(), 1)},
		"leadership is transferred first": {cluster: fragmented(0), step: transferLeadership(three(), 0, 1)},
		"leadership does not go to a cordoned node, from which it would come back": {
			cluster: fragmented(0).With(onNodes(3, 1, 2)),
			pending: []string{"Defragmenting of demo-0"},
		},
		"not when less than half is unused":          {cluster: three().Database("1Gi", "600Mi", 0, 1, 2)},
		"not for less than 100 MiB":                  {cluster: three().Database("120Mi", "21Mi", 0, 1, 2)},
		"not when it is switched off":                {cluster: fragmented(1).Spec(defragmentations(v1alpha1.Defragmentation{Mode: ptr.To(v1alpha1.DefragmentationDisabled)}))},
		"thresholds of the spec":                     {cluster: three().Database("1Gi", "900Mi", 1).Spec(defragmentations(v1alpha1.Defragmentation{UnusedPercent: ptr.To[int32](10)})), step: defragment(three(), 1)},
		"a size of the spec":                         {cluster: fragmented(1).Spec(defragmentations(v1alpha1.Defragmentation{MinUnused: ptr.To(resource.MustParse("1Gi"))}))},
		"not again within the hour":                  {cluster: ended(30*time.Minute, "")},
		"again after an hour":                        {cluster: ended(time.Hour, ""), step: defragment(three(), 1)},
		"a failed defragmentation is retried sooner": {cluster: ended(10*time.Minute, "x"), step: defragment(three(), 1)},
		"a failed defragmentation is not retried at once": {
			cluster: ended(4*time.Minute, "no answer in time"), wake: 6 * time.Minute,
			pending: []string{"Defragmenting of demo-1: 2026-11-21T12:06:00Z"},
		},
		"not into a volume without room for the copy": {
			cluster: three().Volumes("1Gi").Database("700Mi", "300Mi", 1).MaxSize("1Gi"),
			pending: []string{
				"VolumeGrowing: storage.maxSize", "Defragmenting of demo-1: storage.size", "AsSpecified: 1Gi",
			},
		},
		"nothing else changes while it runs, and the member is not blamed": {
			cluster: three().Replicas(5).Member(1, func(m *state.Member) {
				m.Defragmentation.Running, m.Probe, m.Pod.Ready = true, state.Probe{Err: "no answer in time"}, false
			}),
			blocked: []string{"Defragmenting of demo-1", "StartingMember: demo-1", "ScalingUp: 5 | 3"},
		},
		"a member that does not run is started all the same": {
			cluster: three().NoPod(2).Member(1, func(m *state.Member) { m.Defragmentation.Running = true }),
			step:    start(resumed(3, 2)),
			blocked: []string{"Defragmenting of demo-1"},
		},
		"not while a member is unhealthy": {
			cluster: fragmented(1).Crash(2), blocked: []string{"StartingMember: demo-2"},
		},
		"not while a member is not ready for clients": {
			cluster: fragmented(1).Member(2, func(m *state.Member) { m.Pod.Ready = false }),
			blocked: []string{"StartingMember: demo-2"},
		},
		"not before anything else that is to be done": {
			cluster: fragmented(1).LeftoverVolume(3, true),
			step:    steps.DeleteVolume{Name: "demo-3-00000000000000f3", UID: "uid-volume-f3"},
		},
		"not a single member: nothing would serve": {
			cluster: single(), pending: []string{"Defragmenting: demo-0 | maintenance.defragmentation.singleMember"},
		},
		"a single member if the spec permits it": {
			cluster: single().Spec(defragmentations(v1alpha1.Defragmentation{SingleMember: ptr.To(true)})),
			step:    defragment(statetest.Formed(1), 0),
		},
		"in the maintenance window": {cluster: fragmented(1).Spec(window("30 11 * * *")), step: defragment(three(), 1)},
		"not outside of it": {
			cluster: fragmented(1, 2).Spec(window("30 13 * * *")), wake: 90 * time.Minute,
			pending: []string{"Defragmenting: demo-1, demo-2 | 2026-11-21T13:30:00Z"},
		},
	}.run(t)
}

func TestMaintenanceWindow_NeverOccurs(t *testing.T) {
	never := maintain(v1alpha1.MaintenanceSpec{Window: &v1alpha1.MaintenanceWindow{
		Schedule: "0 3 30 2 *", Duration: &metav1.Duration{Duration: time.Hour},
	}})
	scenarios{
		"a day that no year has": {
			cluster: statetest.Formed(3).Spec(never),
			blocked: []string{`InvalidSpec with action: spec.maintenance.window | "0 3 30 2 *"`},
		},
	}.run(t)
}

// etcd 3.7 does not delete the files of an interrupted defragmentation.
func TestDefragmentation_LeftoverFiles(t *testing.T) {
	const container, mib = "container-of-demo-1", 1 << 20
	three := func(release string, recorded state.Copies) *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").Database("1Gi", "400Mi", 1).ClusterVersion(state.Minor(release)).
			Spec(version(release)).RunVersion(release, 0, 1, 2).Member(1, func(m *state.Member) {
			m.Pod.ContainerID, m.Volume.Copies = container, recorded
		})
	}
	record := func(left int64) steps.Step {
		return steps.RecordCopies{Volume: volume(statetest.Formed(3), 1), Copies: state.Copies{Left: left}}
	}
	resting := func(m *state.Member) { m.Defragmentation = endedAgo(time.Minute, "") }
	scenarios{
		"none if it finished in the same container": {
			cluster: three("3.7.3", state.Copies{Begun: 300 * mib, Container: container}).Member(1, resting), ensures: []steps.Step{record(0)},
		},
		"unknown while it is running": {
			cluster: three("3.7.3", state.Copies{Begun: 300 * mib, Container: container}).Member(1, func(m *state.Member) { m.Defragmentation.Running = true }),
			absent:  []steps.Step{steps.RecordCopies{}}, blocked: []string{"Defragmenting of demo-1"},
		},
		"unknown if it failed, perhaps because the container just exited": {
			cluster: three("3.7.3", state.Copies{Begun: 300 * mib, Container: container}).Member(1, func(m *state.Member) {
				m.Defragmentation = endedAgo(time.Minute, "connection lost")
			}),
			absent: []steps.Step{steps.RecordCopies{}}, wake: 9 * time.Minute, pending: []string{"Defragmenting of demo-1"},
		},
		"a copy, when the container was another one": {
			cluster: three("3.7.3", state.Copies{Left: 100 * mib, Begun: 200 * mib, Container: "former"}).Member(1, resting),
			ensures: []steps.Step{record(300 * mib)}, pending: []string{"Defragmenting of demo-1: 300Mi"},
		},
		"it is tried again while there is room": {
			cluster: three("3.7.3", state.Copies{Left: 300 * mib}), step: defragment(statetest.Formed(3), 1),
			pending: []string{"Defragmenting of demo-1: 300Mi"},
		},
		"it is not retried if the database could no longer grow to its quota": {
			cluster: three("3.7.3", state.Copies{Left: 3 << 30}),
			pending: []string{"Defragmenting of demo-1: 3Gi", "Defragmenting of demo-1: storage.size"},
		},
		"none if etcd deletes them at startup": {
			cluster: three("3.6.16", state.Copies{Left: 100 * mib, Begun: 200 * mib, Container: "former"}).Member(1, resting),
			ensures: []steps.Step{record(0)},
		},
	}.run(t)
}
