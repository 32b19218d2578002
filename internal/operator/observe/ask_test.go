package observe

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/operator/observe/observetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestChoose_MemberToQuery(t *testing.T) {
	tests := map[string]struct {
		cluster *statetest.Builder
		want    types.UID
	}{
		"the leader": {statetest.Formed(3).Leader(2), "uid-demo-2"},
		"a follower while the leader does not answer": {statetest.Formed(3).Crash(0), "uid-demo-1"},
		"none if no member answers":                   {statetest.Formed(3).Crash(0, 1, 2), ""},
		"not a member that knows no leader":           {statetest.Formed(3).Leader(0).Unlisted(), ""},
		"not a learner, which cannot list members": {
			statetest.Formed(1).Learner(1).Launch(1).Run(1).Crash(0), "",
		},
		"not a member of another cluster": {
			statetest.Formed(1).Member(0, func(m *state.Member) { m.Probe.ClusterID = 0xbad }), "",
		},
		"not a process whose member ID differs from its Pod's": {
			statetest.Formed(1).Member(0, func(m *state.Member) { m.Probe.MemberID, m.Probe.Leader = 0xbad, 0xbad }), "",
		},
		"the higher term if two members claim to lead": {
			statetest.Formed(3).Member(2, func(m *state.Member) { m.Probe.Leader, m.Probe.Term = m.ID, 3 }), "uid-demo-2",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			_, o, a := read(test.cluster)
			if got := chooseMemberToAsk(o.pods, a); got != test.want {
				t.Errorf("chose %q, want %q", got, test.want)
			}
		})
	}
}

// speaker is an etcd client with fixed answers.
type speaker struct {
	etcd.Client
	status                       etcd.Status
	list                         etcd.MemberList
	alarms                       []etcd.Alarm
	listErr, readErr, alarmError error
	rights                       error
}

func (s speaker) Status(context.Context) (etcd.Status, error)      { return s.status, nil }
func (s speaker) Members(context.Context) (etcd.MemberList, error) { return s.list, s.listErr }
func (s speaker) Read(context.Context) error                       { return s.readErr }
func (s speaker) MayChange(context.Context) error                  { return s.rights }
func (s speaker) Alarms(context.Context) ([]etcd.Alarm, error)     { return s.alarms, s.alarmError }
func (s speaker) Compacted(context.Context, int64) (bool, error)   { return false, errors.New("lost") }

func TestAskCluster(t *testing.T) {
	const id = 0xc1
	list := etcd.MemberList{ClusterID: id, Members: []etcd.Member{{ID: 1, Name: "demo-0"}, {ID: 2}}}
	lost := errors.New("lost")
	complaint := []string{"memberID:1 alarm:NOSPACE "}
	tests := map[string]struct {
		speaker    speaker
		complaints []string
		want       state.Etcd
		listed     int
	}{
		"lists and serves": {speaker{list: list}, nil, state.Etcd{ClusterID: id, Listed: true, Serving: true}, 2},
		"a member list from another cluster is ignored": {
			speaker{list: etcd.MemberList{ClusterID: 0xbad}}, nil,
			state.Etcd{ClusterID: id, Serving: true, Err: "the member list came from cluster bad"}, 0,
		},
		"not serving if the read fails": {
			speaker{list: list, readErr: lost}, nil, state.Etcd{ClusterID: id, Listed: true, Err: etcd.Reason(lost)}, 2,
		},
		"not listed if the member list fails": {
			speaker{listErr: lost}, nil, state.Etcd{ClusterID: id, Serving: true, Err: etcd.Reason(lost)}, 0,
		},
		"serving, but the operator lacks permissions": {
			speaker{list: list, rights: rpctypes.ErrPermissionDenied}, nil,
			state.Etcd{ClusterID: id, Listed: true, Serving: true, Forbidden: true}, 2,
		},
		"a failed permission check is not a denial": {
			speaker{list: list, rights: lost}, nil, state.Etcd{ClusterID: id, Listed: true, Serving: true}, 2,
		},
		"alarms are not listed unless a member reports one, since each request is a Raft log entry": {
			speaker{list: list, alarms: []etcd.Alarm{{MemberID: 1, Type: etcd.AlarmNoSpace}}}, nil,
			state.Etcd{ClusterID: id, Listed: true, Serving: true}, 2,
		},
		"alarms name their members": {
			speaker{list: list, alarms: []etcd.Alarm{
				{MemberID: 1, Type: etcd.AlarmNoSpace}, {MemberID: 2, Type: etcd.AlarmCorrupt}, {Type: etcd.AlarmCorrupt},
			}}, complaint,
			state.Etcd{ClusterID: id, Listed: true, Serving: true, Alarms: []state.Alarm{
				{Type: "NOSPACE", Member: "demo-0", ID: 1}, {Type: "CORRUPT", Member: "2", ID: 2},
				{Type: "CORRUPT", Member: "an unknown member"},
			}}, 2,
		},
		"an alarm unknown to the client gets the name that the members report": {
			speaker{list: list, alarms: []etcd.Alarm{{MemberID: 1, Type: etcd.AlarmNoSpace}, {MemberID: 1, Type: "3"}}},
			[]string{"memberID:1 alarm:NOSPACE ", "memberID:1 alarm:NEW "},
			state.Etcd{ClusterID: id, Listed: true, Serving: true, Alarms: []state.Alarm{
				{Type: "NOSPACE", Member: "demo-0", ID: 1}, {Type: "NEW", Member: "demo-0", ID: 1},
			}}, 2,
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			pods := []state.Pod{{UID: "a", MemberID: 1, IP: "192.0.2.1", Running: true}}
			test.speaker.status = etcd.Status{ClusterID: id, MemberID: 1, Leader: 1, Errors: test.complaints}
			got := observerOf(map[string]etcd.Client{"a": test.speaker}).askEtcd(t.Context(), clusterOf(id), pods)
			if diff := cmp.Diff(test.want, got.etcd); diff != "" || len(got.list) != test.listed {
				t.Errorf("%d members listed, want %d (-want +got):\n%s", len(got.list), test.listed, diff)
			}
		})
	}
}

// An alarm that is added to etcd comes with its client, and needs a line in the table of alarms.
func TestEveryAlarmOfTheEtcdClientIsKnown(t *testing.T) {
	for value, name := range etcdserverpb.AlarmType_name {
		if known := (state.Alarm{Type: name}).Known(); known != (value != int32(etcdserverpb.AlarmType_NONE)) {
			t.Errorf("%s is known: %t", name, known)
		}
	}
}

func TestAsk_UnreadableAlarmsBlockChanges(t *testing.T) {
	one := speaker{
		status: etcd.Status{ClusterID: 1, MemberID: 1, Leader: 1, Errors: []string{"memberID:1 alarm:NOSPACE "}},
		list:   etcd.MemberList{ClusterID: 1}, alarmError: errors.New("lost"),
	}
	pods := []state.Pod{{UID: "a", MemberID: 1, IP: "192.0.2.1", Running: true}}
	got := observerOf(map[string]etcd.Client{"a": one}).askEtcd(t.Context(), clusterOf(1), pods).etcd
	if got.Listed && len(got.Alarms) == 0 {
		t.Errorf("a member reports an alarm that cannot be read, but membership changes are not blocked: %+v", got)
	}
}

// clientsByPod hands out the clients that a test made.
type clientsByPod map[string]etcd.Client

func (d clientsByPod) Client(t etcd.Target) (etcd.Client, error) { return d[t.PodUID], nil }
func (d clientsByPod) Retain(string, []string)                   {}

func observerOf(clients map[string]etcd.Client) *Observer {
	return &Observer{
		Etcd: clientsByPod(clients), Prober: observetest.Prober{}, Now: time.Now,
		Operations: &etcd.Operations{Now: time.Now, Go: func(func()) {}},
	}
}

func clusterOf(id uint64) *state.Cluster {
	return &state.Cluster{Object: &v1alpha1.EtcdCluster{}, Latch: &state.Latch{ClusterID: id}}
}

// hanging never answers a status request.
type hanging struct{ etcd.Client }

func (hanging) Status(ctx context.Context) (etcd.Status, error) {
	<-ctx.Done()
	return etcd.Status{}, ctx.Err()
}

func TestProbe_DistinguishesLateFromUnreachable(t *testing.T) {
	soon, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if p := probeStatus(soon, hanging{}); !p.Late || p.Err != "request timed out" {
		t.Errorf("a member that is connected and silent gives %+v", p)
	}
	if p := probeStatus(t.Context(), away{}); p.Late {
		t.Errorf("an unreachable member counts as late: %+v", p)
	}
}

// away refuses connections.
type away struct{ etcd.Client }

func (away) Status(context.Context) (etcd.Status, error) {
	return etcd.Status{}, status.Error(codes.Unavailable, "connection refused")
}

func TestAskWaitsForListedMembersOnly(t *testing.T) {
	leader := speaker{
		status: etcd.Status{ClusterID: 1, MemberID: 1, Leader: 1},
		list:   etcd.MemberList{ClusterID: 1, Members: []etcd.Member{{ID: 1}, {ID: 2}}},
	}
	follower := speaker{status: etcd.Status{ClusterID: 1, MemberID: 2, Leader: 1}}
	pods := []state.Pod{
		{UID: "leader", MemberID: 1, IP: "192.0.2.1", Running: true},
		{UID: "follower", MemberID: 2, IP: "192.0.2.2", Running: true},
		{UID: "removed", MemberID: 3, IP: "192.0.2.3", Running: true},
	}
	o := observerOf(map[string]etcd.Client{"leader": leader, "follower": follower, "removed": hanging{}})
	got := o.askEtcd(t.Context(), clusterOf(1), pods)
	if !got.etcd.Listed || !got.probes["follower"].Answered {
		t.Errorf("a listed member that answers was not waited for: %+v", got)
	}
	if p, heard := got.probes["removed"]; heard {
		t.Errorf("the process of a removed member, which hangs, was waited for: %+v", p)
	}
}

func TestAsk_PrefersRealLeaderOverStaleOne(t *testing.T) {
	former := speaker{
		status:  etcd.Status{ClusterID: 1, MemberID: 1, Leader: 1, Term: 2},
		listErr: errors.New("no majority"), readErr: errors.New("no majority"),
	}
	elected := speaker{
		status: etcd.Status{ClusterID: 1, MemberID: 2, Leader: 2, Term: 3},
		list:   etcd.MemberList{ClusterID: 1, Members: []etcd.Member{{ID: 1}, {ID: 2}, {ID: 3}}},
	}
	pods := []state.Pod{
		{UID: "former", MemberID: 1, IP: "192.0.2.1", Running: true},
		{UID: "real", MemberID: 2, IP: "192.0.2.2", Running: true},
	}
	for range 20 { // whichever answers first
		got := observerOf(map[string]etcd.Client{"former": former, "real": elected}).askEtcd(t.Context(), clusterOf(1), pods)
		if want := (state.Etcd{ClusterID: 1, Listed: true, Serving: true}); cmp.Diff(want, got.etcd) != "" {
			t.Fatalf("(-want +got):\n%s", cmp.Diff(want, got.etcd))
		}
	}
}

// nodes is a reader of nodes.
type nodes struct {
	client.Reader
	byName map[string]corev1.Node
	err    error
}

func (n nodes) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	node, found := n.byName[key.Name]
	switch {
	case n.err != nil:
		return n.err
	case !found:
		return apierrors.NewNotFound(schema.GroupResource{Resource: "nodes"}, key.Name)
	}
	node.DeepCopyInto(into.(*corev1.Node))
	return nil
}

func TestReadNodes(t *testing.T) {
	node := func(ready corev1.ConditionStatus, taints ...string) corev1.Node {
		n := corev1.Node{Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{
			{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionTrue}, {Type: corev1.NodeReady, Status: ready},
		}}}
		for _, key := range taints {
			n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: key})
		}
		return n
	}
	cordoned := node(corev1.ConditionTrue, corev1.TaintNodeUnschedulable)
	cordoned.Spec.Unschedulable = true
	reader := nodes{byName: map[string]corev1.Node{
		"node-0": node(corev1.ConditionTrue),
		"node-1": node(corev1.ConditionUnknown, corev1.TaintNodeUnreachable),
		"node-2": node(corev1.ConditionUnknown, corev1.TaintNodeUnreachable, corev1.TaintNodeOutOfService),
		"node-3": cordoned,
		"node-5": node(corev1.ConditionFalse),
		"other":  node(corev1.ConditionTrue),
	}}
	c := statetest.Formed(5).NoPod(1).LeftoverPod(5).With(func(c *state.Cluster) { c.Leftovers.Pods[0].Node = "node-5" }).
		Build()
	if err := (&Observer{}).readNodes(t.Context(), reader, c); err != nil {
		t.Fatal(err)
	}
	want := map[string]state.Node{
		"node-0": {Ready: true}, "node-1": {}, "node-2": {OutOfService: true}, "node-3": {Ready: true, Unschedulable: true},
		"node-5": {},
	}
	if diff := cmp.Diff(want, c.Nodes); diff != "" {
		t.Errorf("nodes of members, of volumes without a Pod and of leftovers; one that is gone left out (-want +got):\n%s",
			diff)
	}
	reader.err = errors.New("forbidden")
	if err := (&Observer{}).readNodes(t.Context(), reader, c); !errors.Is(err, reader.err) {
		t.Errorf("error %v, want %v: a node that cannot be read must not pass for one that is gone", err, reader.err)
	}
}

func TestObserve_SkipsRemovedTerminatingMember(t *testing.T) {
	c := kubetest.Cluster(v1alpha1.TLSDisabled)
	for name, tc := range map[string]struct {
		ending, retired, ephemeral, want bool
	}{
		"it runs":                          {want: true},
		"it is restarted":                  {ending: true, want: true},
		"it was removed":                   {ending: true, retired: true},
		"it was removed, without a volume": {ending: true, retired: true, ephemeral: true},
		"it was removed, and its Pod is not deleted yet": {retired: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			in := records.LatchMembers(c, records.NewLatch(c, 1, "token-1", 1, statetest.Version))[0]
			pvc, pod := member.Volume(c, in), member.Pod(c, in, state.Start{
				InitialCluster: in.BootstrapList, Voter: true,
			})
			if tc.ephemeral {
				member.RecordPodRetiring(pod, tc.retired)
			} else if tc.retired {
				member.RecordRetired(pvc)
			}
			pod.UID, pod.Status.PodIP, pod.Finalizers = "uid", "192.0.2.1", []string{"test/kept"}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
				Name: member.EtcdContainer, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}},
			}}
			if tc.ending {
				pod.DeletionTimestamp = &metav1.Time{Time: statetest.Now}
			}
			api, asked := kubetest.New(t, pvc, pod), &noting{}
			o := tlsObserver(api)
			o.Etcd, o.Operations = clientsByPod{"uid": asked}, &etcd.Operations{Now: time.Now, Go: func(func()) {}}
			if _, err := o.Observe(t.Context(), api, c); err != nil {
				t.Fatal(err)
			}
			if asked.status != tc.want {
				t.Errorf("asked for its status: %t, want %t", asked.status, tc.want)
			}
		})
	}
}

// noting records the status request, and fails it.
type noting struct {
	etcd.Client
	status bool
}

func (n *noting) Status(context.Context) (etcd.Status, error) {
	n.status = true
	return etcd.Status{}, errors.New("away")
}
