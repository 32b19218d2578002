package sim

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/etcdmodel"
)

// crashBackoff is how many ticks a container waits before it is started again.
const crashBackoff = 2

// container is the etcd container of a Pod, as its kubelet knows it.
type container struct {
	// routed reports whether clients could connect to the Pod at some time.
	routed bool

	started  bool
	restarts int32
	wait     int
	last     *corev1.ContainerStateTerminated
	dir      *etcdmodel.DataDir
	node     string
	// files are nil until all could be mounted. announced and refreshAt determine when they are read again.
	files     files
	announced string
	refreshAt time.Time
	paths     certificatePaths
	// image is what it runs, or would run if it could be pulled. since is its start time.
	image string
	since time.Time
	// ran is the image of the last container that was started.
	ran string
	// patched counts the ticks since the Pod's image or resources changed. resources are the allocated ones.
	patched   int
	resources corev1.ResourceRequirements
	// starting is set when etcd is about to start. peerTrust and clientTrust are the CAs that it read then.
	starting               bool
	peerTrust, clientTrust string
	// locked is set while its etcd waits for the lock on its database.
	locked bool
	// stuck is how its process has stopped answering, if it has.
	stuck      stuck
	stuckSince time.Time
}

// endOrphans kills the processes of Pods that no longer exist, on nodes whose kubelet knows that.
func (k *kube) endOrphans() {
	exists := map[types.UID]bool{}
	for _, pod := range all[*corev1.Pod](k.world.store) {
		exists[pod.UID] = true
	}
	for uid, c := range k.containers {
		if !exists[uid] && !k.world.partitioned[c.node] {
			k.world.etcd.Stop(string(uid))
			delete(k.containers, uid)
		}
	}
}

// runPod is what a kubelet does with one Pod.
func (k *kube) runPod(pod *corev1.Pod) {
	if isHelper(pod) {
		k.runHelper(pod)
		return
	}
	c := k.containers[pod.UID]
	if c == nil {
		c = &container{dir: &etcdmodel.DataDir{}, node: pod.Spec.NodeName, paths: pathsOf(pod)}
		if name := pvcOf(pod); name != "" {
			pvc, exists := get[*corev1.PersistentVolumeClaim](k.world.store, pod.Namespace, name)
			if !exists || !k.usable(pvc.Spec.VolumeName) {
				k.cannotMount(pod)
				return
			}
			c.dir = k.disks[pvc.Spec.VolumeName].dir
		}
		k.containers[pod.UID] = c
		k.notify(pod)
	}
	if pod.DeletionTimestamp != nil {
		k.terminate(pod, c)
		return
	}
	if member.IsFinished(pod) {
		return // it was evicted
	}
	if c.files == nil {
		mounted, err := k.mount(pod)
		if err != nil {
			k.report(pod, c)
			return
		}
		c.files, c.announced = mounted, pod.Annotations[metadata.AnnotationCertificates]
		c.refreshAt = k.world.now.Add(k.resync)
	}
	k.refresh(pod, c)
	k.change(pod, c)
	k.probeLiveness(pod, c)
	state, _ := k.world.etcd.State(string(pod.UID))
	waited := c.locked
	c.locked = !c.started && k.lockedOut(pod)
	switch {
	case c.locked && !waited:
		c.since = k.world.now
	case c.locked:
	case c.started && !state.Running:
		k.world.checkExit(pod, state)
		c.end(k.world.now, state.ExitCode, state.Message)
	case !c.started && c.wait > 0:
		c.wait--
	case !c.started:
		k.start(pod, c)
	}
	k.report(pod, c)
}

// cannotMount is what a kubelet does with a Pod whose volume is missing: its containers wait for it.
func (k *kube) cannotMount(pod *corev1.Pod) {
	if pod.DeletionTimestamp != nil {
		k.world.store.drop(refOf(pod))
		return
	}
	k.report(pod, &container{})
}

func (c *container) id(pod *corev1.Pod) string {
	return fmt.Sprintf("model://%s/%d", pod.UID, c.restarts)
}

// end records how the process exited. It is restarted after a back-off.
func (c *container) end(now time.Time, code int, message string) {
	c.last = &corev1.ContainerStateTerminated{
		ExitCode: int32(code), Message: message, FinishedAt: metav1.NewTime(now),
	}
	c.started, c.wait = false, crashBackoff
	c.restarts++
}

// start starts etcd, which exits at once without usable certificates, and on data that it cannot read.
func (k *kube) start(pod *corev1.Pod, c *container) {
	c.image, c.resources = pod.Spec.Containers[0].Image, pod.Spec.Containers[0].Resources
	if !k.pullable(c.image) {
		return
	}
	c.ran = c.image
	if k.exitsAtOnce(pod, c) {
		return
	}
	if crashes(c.image) {
		c.end(k.world.now, 2, "panic: runtime error: invalid memory address or nil pointer dereference")
		return
	}
	if err := k.load(c); err != nil {
		c.end(k.world.now, 1, err.Error())
		return
	}
	if d := k.diskOf(pod); d != nil && d.damaged {
		c.end(k.world.now, 2, "panic: freepages: failed to get all reachable pages")
		return
	}
	if d := k.diskOf(pod); d != nil && d.flaw == withoutWAL {
		c.end(k.world.now, 1, "cannot fetch cluster info from peer urls")
		return
	}
	k.world.checkQuota(pod, quotaOf(pod))
	c.since = k.world.now
	c.started, c.starting = true, true
	k.world.link()
	k.world.checkExit(pod, k.world.etcd.Start(k.process(pod, c)))
	c.starting = false
	k.world.checkListener(pod)
}

// process is how the kubelet starts etcd: annotations are resolved at every start of the container.
func (k *kube) process(pod *corev1.Pod, c *container) etcdmodel.ProcessConfig {
	a := pod.Annotations
	count, err := strconv.ParseInt(argument(pod, "--snapshot-count="), 10, 64)
	must(err)
	return etcdmodel.ProcessConfig{
		PodUID: string(pod.UID), Name: pod.Name, Address: k.address(pod),
		PeerURL:        a[metadata.AnnotationPeerURL],
		ClientURL:      argument(pod, "--advertise-client-urls="),
		InitialCluster: a[metadata.AnnotationInitialCluster],
		Existing:       a[metadata.AnnotationInitialClusterState] == "existing",
		Token:          argument(pod, "--initial-cluster-token="), Version: releaseIn(c.image), DataDir: c.dir,
		Quota: quotaOf(pod), SnapshotCount: count, NoCertificates: c.paths.peerCert == "",
		NoInitialCheck: expand(pod, argument(pod, "--experimental-initial-corrupt-check=")) != "true" &&
			!strings.Contains(expand(pod, argument(pod, "--feature-gates=")), "InitialCorruptCheck=true"),
	}
}

// expand replaces the variables in an argument that come from annotations.
func expand(pod *corev1.Pod, arg string) string {
	for _, v := range pod.Spec.Containers[0].Env {
		if v.ValueFrom != nil && v.ValueFrom.FieldRef != nil {
			key := strings.TrimSuffix(strings.TrimPrefix(v.ValueFrom.FieldRef.FieldPath, "metadata.annotations['"), "']")
			arg = strings.ReplaceAll(arg, "$("+v.Name+")", pod.Annotations[key])
		}
	}
	return arg
}

// reportExit shows the operators the last status of a deleted Pod, which only their watches see.
func (k *kube) reportExit(pod *corev1.Pod, c *container) {
	exit := &corev1.ContainerStateTerminated{}
	if process, _ := k.world.etcd.State(string(pod.UID)); !process.Running || c.stuck != "" {
		exit.ExitCode = 137
	}
	last := pod.DeepCopy()
	last.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: member.EtcdContainer, State: corev1.ContainerState{Terminated: exit}},
	}
	k.notify(last)
}

func (k *kube) notify(pod *corev1.Pod) {
	for _, op := range k.world.operators {
		op.reconciler.Observer.RecordPodExit(pod)
	}
}

// argument returns etcd's argument that begins with the flag.
func argument(pod *corev1.Pod, flag string) string {
	for _, arg := range pod.Spec.Containers[0].Args {
		if after, ok := strings.CutPrefix(arg, flag); ok {
			return after
		}
	}
	return ""
}

// quotaOf returns etcd's quota in bytes, or 0 for its default.
func quotaOf(pod *corev1.Pod) int64 {
	quota, _ := strconv.ParseInt(argument(pod, "--quota-backend-bytes="), 10, 64)
	return quota
}

func (k *kube) ip(pod *corev1.Pod) string {
	if k.ips[pod.UID] == "" {
		n := len(k.ips) + 1
		k.ips[pod.UID] = fmt.Sprintf("10.0.%d.%d", n/250, n%250+1)
	}
	return k.ips[pod.UID]
}

// address is where the operator reaches the member.
func (k *kube) address(pod *corev1.Pod) string {
	return fmt.Sprintf("%s:%d", k.ip(pod), metadata.ClientPort)
}

// report writes the Pod's status if it changed.
func (k *kube) report(pod *corev1.Pod, c *container) {
	state, _ := k.world.etcd.State(string(pod.UID))
	before := pod.DeepCopy()
	cs := corev1.ContainerStatus{Name: member.EtcdContainer, RestartCount: c.restarts, Image: c.image}
	if c.last != nil {
		cs.LastTerminationState.Terminated = c.last
	}
	isReady := corev1.ConditionFalse
	switch {
	case c.started && state.Running, c.locked:
		cs.State.Running = &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.since)}
		cs.ContainerID, cs.ImageID = c.id(pod), imageID(c.image)
		cs.Resources = c.resources.DeepCopy()
		if state.Ready && !state.Learner && state.Leader != 0 && c.stuck == "" {
			isReady = corev1.ConditionTrue
		}
	case c.files == nil:
		cs.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	case c.image != "" && !k.pullable(c.image):
		k.reportFailedPull(c, &cs)
	default:
		cs.State.Waiting = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}
	}
	pod.Status.Phase, pod.Status.PodIP = corev1.PodRunning, k.ip(pod)
	if c.files == nil {
		pod.Status.Phase, pod.Status.PodIP = corev1.PodPending, before.Status.PodIP
	}
	if pod.Status.StartTime == nil {
		pod.Status.StartTime = new(metav1.NewTime(k.world.now))
	}
	if !k.patched(pod) { // a kubelet reports the generation of a new image only when it acts on that image
		pod.Status.ObservedGeneration = pod.Generation
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{cs}
	setReady(pod, isReady, k.world.now)
	k.reportResize(pod, c)
	if !equal(before.Status, pod.Status) {
		k.world.store.put(pod)
	}
}
