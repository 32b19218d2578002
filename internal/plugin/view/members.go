package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Role is a member's role as displayed.
type Role string

// Roles.
const (
	RoleLeader   Role = "leader"
	RoleVoter    Role = "voter"
	RoleLearner  Role = "learner"
	RoleStarting Role = "starting"
	// RoleLeaving is a member that etcd does not list any more, or soon will not.
	RoleLeaving Role = "leaving"
	// RoleLost is a member whose Pod and volume are both gone.
	RoleLost Role = "lost"
)

// Member is the view of one member. Nil fields are unknown.
type Member struct {
	Name    string                `json:"name"`
	ID      string                `json:"id,omitempty"`
	Role    Role                  `json:"role"`
	Health  v1alpha1.MemberHealth `json:"health"`
	Message string                `json:"message,omitempty"`
	Version string                `json:"version,omitempty"`
	Node    string                `json:"node,omitempty"`
	// NodeReady is nil when nodes cannot be read.
	NodeReady *bool  `json:"nodeReady,omitempty"`
	Zone      string `json:"zone,omitempty"`
	Volume    string `json:"volume,omitempty"`
	// VolumeBytes is the capacity of the volume.
	VolumeBytes *int64    `json:"volumeBytes,omitempty"`
	Database    *Database `json:"database,omitempty"`
	Load        *Load     `json:"load,omitempty"`
	// Behind is the number of committed Raft entries that the member has not applied yet.
	Behind *int64 `json:"behind,omitempty"`
	// CertificateEnds is when the member's server certificate expires.
	CertificateEnds *time.Time `json:"certificateEnds,omitempty"`
	// HandshakeLate reports whether a new connection to its client port timed out, although it has a leader.
	HandshakeLate bool `json:"handshakeLate,omitempty"`
	// Started is when etcd last started.
	Started  *time.Time `json:"started,omitempty"`
	Restarts int32      `json:"restarts,omitempty"`
	// Slow is the operator's verdict. An Avoided member is out of the Services.
	Slow    bool `json:"slow,omitempty"`
	Avoided bool `json:"avoided,omitempty"`
	// DiskStalled reports whether it had entries to write and finished none or, without a Load, was Blocked.
	DiskStalled bool `json:"diskStalled,omitempty"`

	progress Progress
	// podUnread and zoneUnread report whether an empty Started or Zone says nothing.
	podUnread, zoneUnread bool
}

// Uptime is how long etcd has run. It is empty if etcd does not run, or if that is not known: the Pod of a node that is
// down keeps its last status.
func (m Member) Uptime(now time.Time) (text string, known bool) {
	switch {
	case m.podUnread, m.NodeReady != nil && !*m.NodeReady:
		return "", false
	case m.Started == nil:
		return "", true
	default:
		return Age(now.Sub(*m.Started)), true
	}
}

// Standing is the member's health as displayed. A slow member counts for the quorum, but is not called healthy.
func (m Member) Standing() string {
	text := string(m.Health)
	switch {
	case m.Joining():
		text = "Joining"
	case m.Leaving():
		text = "Leaving"
	case m.onlySlow():
		text = "Slow"
	}
	if m.Avoided {
		text += ", avoided"
	}
	return text
}

// Joining reports whether the member is a learner that has not caught up yet. Its message says what it waits for.
func (m Member) Joining() bool { return m.Role == RoleLearner && m.Health == v1alpha1.HealthUnhealthy }

// Leaving reports whether the member has stopped serving, and is being removed.
func (m Member) Leaving() bool { return m.Role == RoleLeaving && m.Health != v1alpha1.HealthHealthy }

func (m Member) onlySlow() bool { return m.Slow && m.Health == v1alpha1.HealthHealthy }

// setSlow adds the operator's verdict, which may explain why the member is unhealthy.
func (m *Member) setSlow(slow *v1alpha1.SlowStatus) {
	if slow == nil {
		return
	}
	m.Slow, m.Avoided = true, ptr.Deref(slow.Avoided, false)
	shared := slow.Episodes == nil && !m.Avoided // the headline says that once
	if cause := ptr.Deref(slow.Message, ""); !shared && !strings.Contains(m.Message, cause) {
		m.Message = strings.TrimPrefix(m.Message+"; "+cause, "; ")
	}
}

// Database is the size of a member's database, in bytes.
type Database struct {
	Size  int64 `json:"size"`
	InUse int64 `json:"inUse"`
	Quota int64 `json:"quota,omitempty"`
}

// Percent of the quota that the file takes; 0 when the quota is not known.
func (d Database) Percent() int {
	if d.Quota <= 0 {
		return 0
	}
	return int(100 * float64(d.Size) / float64(d.Quota))
}

// String formats the size and quota, as in "1.1 of 3.0 GiB".
func (d Database) String() string {
	size, quota := Bytes(d.Size), Bytes(d.Quota)
	if d.Quota <= 0 {
		return size
	}
	number, unit, _ := strings.Cut(size, " ")
	if strings.HasSuffix(quota, " "+unit) {
		return number + " of " + quota
	}
	return size + " of " + quota
}

// members are the members in the status, those known only by their Pod, and those that are lost.
func members(k Known, obj *v1alpha1.EtcdCluster) []Member {
	list := []Member{}
	_, silent := silentSince(k, obj)
	pods := podsOf(k, obj)
	for _, st := range obj.Status.Members {
		m := Member{
			Name: st.Name, ID: ptr.Deref(st.ID, ""), Role: Role(strings.ToLower(string(st.Role))), Health: st.Health,
			Message: ptr.Deref(st.Message, ""), Version: ptr.Deref(st.Version, ""), Node: ptr.Deref(st.Node, ""),
			Volume: ptr.Deref(st.Volume, ""),
		}
		m.setSlow(st.Slow)
		if st.Name == ptr.Deref(obj.Status.Leader, "") {
			m.Role = RoleLeader
		}
		pod := pods[st.Name]
		delete(pods, st.Name)
		m.podUnread = pod == nil && k.lacks(UnreadPods)
		if leaves(k, obj, m.Volume, pod) {
			m.Role = RoleLeaving
		}
		gone := m.Volume == "" && m.Version == "" && pod == nil && !m.podUnread
		if st.Role == v1alpha1.RoleVoter && obj.Status.Leader == nil && gone {
			m.Role = RoleLost
		}
		if silent {
			m.judgeByPod(pod)
		}
		list = append(list, m.with(k, obj, pod))
	}
	for name, pod := range pods {
		m := Member{Name: name, Role: RoleStarting}
		m.judgeByPod(pod)
		if pod.DeletionTimestamp != nil || leaves(k, obj, pvcOf(pod), pod) {
			m.Role, m.Message = RoleLeaving, ""
		}
		list = append(list, m.with(k, obj, pod))
	}
	for _, m := range lost(obj, list) {
		list = append(list, m.with(k, obj, nil))
	}
	slices.SortFunc(list, func(a, b Member) int {
		return cmp.Or(cmp.Compare(len(a.Name), len(b.Name)), strings.Compare(a.Name, b.Name))
	})
	setLeader(k, obj, list)
	setLag(k, obj, list)
	setStalls(k, obj, list)
	return list
}

// leaves reports whether the operator has recorded that the member is being removed.
func leaves(k Known, obj *v1alpha1.EtcdCluster, pvc string, pod *corev1.Pod) bool {
	recorded := func(annotations map[string]string) bool {
		return annotations[metadata.AnnotationRetiring] != "" || annotations[metadata.AnnotationRetired] != ""
	}
	if pod != nil && recorded(pod.Annotations) {
		return true
	}
	return slices.ContainsFunc(k.PVCs, func(c corev1.PersistentVolumeClaim) bool {
		return pvc != "" && c.Namespace == obj.Namespace && c.Name == pvc && recorded(c.Annotations)
	})
}

// oldVolumes names the cluster's PVCs that are retired, and that no member uses any more.
func oldVolumes(k Known, obj *v1alpha1.EtcdCluster, members []Member) []string {
	var names []string
	for _, pvc := range k.PVCs {
		ours := pvc.Namespace == obj.Namespace && pvc.Labels[metadata.LabelCluster] == obj.Name
		retired := pvc.Annotations[metadata.AnnotationRetired] != "" && pvc.DeletionTimestamp == nil
		if ours && retired && !slices.ContainsFunc(members, func(m Member) bool { return m.Volume == pvc.Name }) {
			names = append(names, pvc.Name)
		}
	}
	slices.Sort(names)
	return names
}

func pvcOf(pod *corev1.Pod) string {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// mostEndpoints is how many the status has at most.
const mostEndpoints = 16

// lost are the members of which nothing remains, while too few are running for etcd to list them. They are named by a
// recovery plan, or by the endpoints that clients still have.
func lost(obj *v1alpha1.EtcdCluster, known []Member) []Member {
	var list []Member
	add := func(m Member) {
		if !slices.ContainsFunc(slices.Concat(known, list), func(k Member) bool { return k.Name == m.Name }) {
			m.Role, m.Health = RoleLost, v1alpha1.HealthUnhealthy
			list = append(list, m)
		}
	}
	if loss := obj.Status.QuorumLoss; loss != nil {
		for _, gone := range loss.Missing {
			add(Member{Name: gone.Name, ID: gone.MemberID, Message: gone.Reason, Node: ptr.Deref(gone.Node, "")})
		}
	}
	if obj.Status.Leader != nil { // etcd lists them, and a single member's endpoint may lead to its stand-in
		return list
	}
	for slot := range mostEndpoints {
		if slices.Contains(obj.Status.Endpoints, metadata.ClientURLWith(obj, slot, metadata.PublishesTLS(obj))) {
			add(Member{Name: metadata.MemberName(obj.Name, slot), Message: "its Pod and volume are both gone"})
		}
	}
	return list
}

func podsOf(k Known, obj *v1alpha1.EtcdCluster) map[string]*corev1.Pod {
	pods := map[string]*corev1.Pod{}
	selector := metadata.Selector(obj.Name).AsSelector()
	for i, pod := range k.Pods {
		if pod.Namespace == obj.Namespace && selector.Matches(labels.Set(pod.Labels)) {
			pods[pod.Name] = &k.Pods[i]
		}
	}
	return pods
}

// judgeByPod uses Pod readiness when the status is stale or missing. The leader may have changed since.
func (m *Member) judgeByPod(pod *corev1.Pod) {
	switch {
	case m.podUnread:
		m.Health, m.Message = v1alpha1.HealthUnknown, ""
	case pod == nil:
		m.Health, m.Message = v1alpha1.HealthUnhealthy, "it has no Pod"
	case reasons.PodReady(pod):
		m.Health, m.Message = v1alpha1.HealthHealthy, ""
	default:
		m.Health, m.Message = v1alpha1.HealthUnhealthy, "its Pod is not ready"
	}
	if m.Role == RoleLeader {
		m.Role = RoleVoter
	}
}

// with adds the information from the Pod, the node, the volume and the member itself.
func (m Member) with(k Known, obj *v1alpha1.EtcdCluster, pod *corev1.Pod) Member {
	if pod != nil {
		m.Node = cmp.Or(pod.Spec.NodeName, m.Node)
		m.Zone = pod.Labels[corev1.LabelTopologyZone]
		// Only the operator puts it back, and the status does not show this if the operator is down.
		if role := pod.Labels[metadata.LabelRole]; m.Message == "" &&
			(role == metadata.RoleStopping || role == metadata.RoleLeaving) {
			m.Message = "is out of the Services until the operator puts it back"
		}
		for _, st := range pod.Status.ContainerStatuses {
			if running := st.State.Running; running != nil && st.Name == member.EtcdContainer {
				m.Started = new(running.StartedAt.Time)
			}
			m.Restarts += st.RestartCount
		}
	}
	for i := range k.Nodes {
		if k.Nodes[i].Name == m.Node {
			m.NodeReady = new(nodeReady(&k.Nodes[i]))
			m.Zone = cmp.Or(k.Nodes[i].Labels[corev1.LabelTopologyZone], m.Zone)
		}
	}
	m.zoneUnread = m.Node != "" && m.NodeReady == nil && (m.podUnread || k.lacks(UnreadNodes))
	for _, pvc := range k.PVCs {
		if size, known := pvc.Status.Capacity[corev1.ResourceStorage]; known &&
			pvc.Namespace == obj.Namespace && pvc.Name == m.Volume {
			m.VolumeBytes = new(size.Value())
		}
	}
	if a := answerOf(k, obj, m.Name); a != nil {
		m.listen(a, pod)
	}
	return m
}

func nodeReady(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	})
}

func answerOf(k Known, obj *v1alpha1.EtcdCluster, member string) *Answer {
	for i, a := range k.Answers {
		if a.Namespace == obj.Namespace && a.Member == member {
			return &k.Answers[i]
		}
	}
	return nil
}

// listen copies what the member reported about itself.
func (m *Member) listen(a *Answer, pod *corev1.Pod) {
	m.Version, m.Load = cmp.Or(a.Version, m.Version), a.Load.limitedBy(pod)
	if a.Size > 0 {
		m.Database = &Database{Size: a.Size, InUse: a.InUse, Quota: cmp.Or(a.Quota, quotaOf(pod))}
	}
	m.HandshakeLate, m.progress, m.DiskStalled = a.HandshakeLate && !a.Leaderless, a.Progress, a.Blocked
	if !a.CertificateEnds.IsZero() {
		m.CertificateEnds = &a.CertificateEnds
	}
}

// quotaOf is the quota that etcd was started with; 0 when it is not known.
func quotaOf(pod *corev1.Pod) int64 {
	if pod == nil {
		return 0
	}
	for _, container := range pod.Spec.Containers {
		for _, arg := range container.Args {
			if value, found := strings.CutPrefix(arg, "--quota-backend-bytes="); found {
				quota, _ := resource.ParseQuantity(value) // 0 if it was overwritten with something else
				return quota.Value()
			}
		}
	}
	return 0
}

// setLeader marks one member as the leader. The members' answers are newer than the status. They are not taken at the
// same instant, so two members may claim to lead during a handover: the one with the longer committed log wins.
func setLeader(k Known, obj *v1alpha1.EtcdCluster, list []Member) {
	var leader *Answer
	for _, m := range list {
		if a := answerOf(k, obj, m.Name); a != nil && a.Leader && (leader == nil || a.Committed > leader.Committed) {
			leader = a
		}
	}
	for i := range list {
		switch m := &list[i]; {
		case leader == nil:
		case m.Name == leader.Member:
			m.Role = RoleLeader
		case m.Role == RoleLeader:
			m.Role = RoleVoter
		}
	}
}

// setLag compares what members have applied with the highest entry that any of them knows to be committed.
func setLag(k Known, obj *v1alpha1.EtcdCluster, list []Member) {
	committed := int64(0)
	for _, a := range k.Answers {
		if a.Namespace == obj.Namespace && slices.ContainsFunc(list, func(m Member) bool { return m.Name == a.Member }) {
			committed = max(committed, a.Committed)
		}
	}
	for i := range list {
		if a := answerOf(k, obj, list[i].Name); a != nil && a.Applied > 0 {
			list[i].Behind = new(max(0, committed-a.Applied))
		}
	}
}
