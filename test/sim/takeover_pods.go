package sim

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd/salvage"
	etcdsource "github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/internal/etcd/takeover"
)

// copyBackoff is how long a kubelet waits before it restarts a copy that has failed.
const copyBackoff = 5 * time.Second

var errKilled = errors.New("the process was killed")

// program is restore-member in a Pod that copies a source. It runs the real takeover.Copier as a coroutine that makes
// one call per tick, so anything can happen between two calls.
type program struct {
	world *world
	pod   *corev1.Pod
	into  *disk
	next  func() (struct{}, bool)
	stop  func()
	yield func(struct{}) bool
	// doomed reports whether it has had its last tick after its Pod was deleted.
	doomed bool

	connection connection
	// copied is its last download, and after the source's last answer since then.
	copied *sourceCopy
	after  *etcdsource.Answer
	// report and err are its result.
	report podresult.SeedReport
	err    error
}

// sourceCopy is a downloaded database, with what only the simulation knows about it.
type sourceCopy struct {
	takeover.Copy
	source *source
	values []string
	// number is its place among all downloads, and disarms how many fences had been disarmed by hand before it.
	number, disarms int
	// fence is its takeover's fence ID. lifted reports whether an operator has tried to lift it since.
	fence  uint64
	lifted bool
	// sole reports whether the source lost its data while the takeover relied on this copy.
	sole   bool
	report podresult.SeedReport
}

// isCopier distinguishes a Pod whose source is a URL from one that salvages a directory.
func isCopier(pod *corev1.Pod) bool {
	return isHelper(pod) && strings.Contains(option(pod, "--source="), "://")
}

// hexOption is a flag's value, or 0 without the flag.
func hexOption(pod *corev1.Pod, flag string) uint64 {
	id, _ := metadata.ParseID(option(pod, flag))
	return id
}

func fenceOf(pod *corev1.Pod) uint64 { return etcdid.FenceID(hexOption(pod, "--new-member-id=")) }

func (m *takeoverModel) programOf(pod *corev1.Pod) *program {
	for _, p := range m.programs {
		if p.pod.UID == pod.UID {
			return p
		}
	}
	return nil
}

// runCopier is what a kubelet does with a Pod that copies a source.
func (k *kube) runCopier(pod *corev1.Pod) {
	w := k.world
	switch p := w.takeover.programOf(pod); {
	case pod.DeletionTimestamp != nil:
		if p == nil || p.linger() {
			w.store.drop(refOf(pod))
		}
	case p == nil:
		k.startCopier(pod)
	default:
		if _, running := p.next(); !running {
			p.exit(pod)
		}
	}
}

func (k *kube) startCopier(pod *corev1.Pod) {
	w, due := k.world, pod.CreationTimestamp.Add(helperTime)
	status := corev1.ContainerStatus{Name: pod.Spec.Containers[0].Name}
	for _, last := range pod.Status.ContainerStatuses {
		if status.LastTerminationState = last.State; last.State.Terminated != nil {
			due = last.State.Terminated.FinishedAt.Add(copyBackoff)
		} else { // its node has rebooted
			status.LastTerminationState = last.LastTerminationState
		}
	}
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcOf(pod))
	if pod.Status.Phase == corev1.PodSucceeded || w.now.Before(due) || !exists || !k.usable(pvc.Spec.VolumeName) {
		return
	}
	status.State.Running = &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(w.now)}
	pod.Status.PodIP = "10.244.255.1"
	pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{status}
	w.store.put(pod)
	p := &program{world: w, pod: pod, into: k.disks[pvc.Spec.VolumeName]}
	p.next, p.stop = iter.Pull(func(yield func(struct{}) bool) {
		p.yield = yield
		p.err = p.run()
	})
	w.takeover.programs = append(w.takeover.programs, p)
}

// exit reports how the program ended.
func (p *program) exit(pod *corev1.Pod) {
	p.end()
	k, how := p.world.kube, corev1.ContainerStateTerminated{ExitCode: 1}
	switch {
	case p.err == nil:
		message, err := json.Marshal(p.report)
		must(err)
		k.endHelper(pod, corev1.PodSucceeded, corev1.ContainerStateTerminated{Message: string(message)})
		return
	case errors.Is(p.err, errKilled):
		how.ExitCode = 137
	case salvage.Refused(p.err):
		how.ExitCode = podresult.ExitRefused
	}
	how.Message = p.err.Error()
	k.endHelper(pod, corev1.PodRunning, how)
}

// end kills the process, if it still runs.
func (p *program) end() {
	p.stop()
	m := p.world.takeover
	m.programs = slices.DeleteFunc(m.programs, func(other *program) bool { return other == p })
}

// linger gives the program of a deleted Pod one more call, and reports whether it has ended.
func (p *program) linger() bool {
	if p.doomed {
		p.end()
		return true
	}
	p.doomed = true
	p.next()
	return false
}

// endStrayPrograms ends programs whose node is off or whose Pod is gone. One on a node that is cut off hangs.
func (w *world) endStrayPrograms() {
	for _, p := range slices.Clone(w.takeover.programs) {
		switch node := p.pod.Spec.NodeName; {
		case w.kube.down[node]:
			p.end()
		case p.stray() && !w.partitioned[node]:
			p.linger()
		}
	}
}

func (p *program) stray() bool {
	pod, exists := get[*corev1.Pod](p.world.store, namespace, p.pod.Name)
	return !exists || pod.UID != p.pod.UID
}

// run is takeover.Job, with models in place of the connection and the files.
func (p *program) run() error {
	w, command := p.world, p.pod.Spec.Containers[0].Command
	if done := w.takeover.restored[p.into.dir]; done != nil && done.report.QuorumLossID == option(p.pod, "--id=") {
		p.report = done.report
		return nil
	}
	members, err := p.open()
	if err != nil {
		return err
	}
	m := takeover.Copier{
		Consent: hexOption(p.pod, "--take-over="), Fence: fenceOf(p.pod), Tried: slices.Contains(command, "--tried"),
		Version: option(p.pod, "--etcd-version="),
	}
	began := w.now
	c, answer, err := m.Run(context.Background(), p)
	if err != nil {
		return err
	}
	p.report = podresult.SeedReport{QuorumLossID: option(p.pod, "--id="), Source: &podresult.SourceReport{
		ClusterID: answer.ClusterID, Version: answer.Version, Size: c.Size, Revision: c.Revision,
		AuthRevision: c.AuthRevision, ShortestLease: c.ShortestLease, Members: members, Took: w.now.Sub(began),
		Fenced: m.Exact(c), FencedAt: began, Authentication: p.connection.source.authentication,
	}}
	if m.Consent == 0 {
		p.report.Source.ClientVisibleSettings = p.connection.source.view
	}
	if p.report.Source.Fenced {
		p.keep()
	}
	return p.pause() // it can be killed between the last write to the volume and its exit
}

// open connects to a member's own URL. It accepts any cluster, which leaves the check of the ID to takeover.Copier.
func (p *program) open() (members []podresult.SourceMember, err error) {
	var urls []string
	for _, arg := range p.pod.Spec.Containers[0].Command {
		if url, found := strings.CutPrefix(arg, "--source="); found {
			urls = append(urls, url)
		}
	}
	if p.connection, err = p.world.takeover.current().open(urls); err != nil {
		return nil, err
	}
	for _, m := range p.connection.source.members {
		member := podresult.SourceMember{Name: m.name}
		if m.runs {
			member.URL = m.url
		} else if option(p.pod, "--take-over=") != "" {
			return nil, errors.New("member " + m.name + " of the source does not respond at a URL of its own")
		}
		members = append(members, member)
	}
	return members, nil
}

// keep restores the copy without a bump.
func (p *program) keep() {
	w := p.world
	w.checkCopy(p)
	w.checkRestoreTarget(p.pod, p.into)
	w.etcd.Salvage(w.dataWith(p.copied.values, option(p.pod, "--etcd-version=")), p.into.dir,
		option(p.pod, "--new-name="), option(p.pod, "--new-peer-url="), option(p.pod, "--new-token="))
	w.discarded[p.into.dir.ClusterID()] = true // the copy may be deleted until the latch names its cluster
	p.copied.report, w.takeover.restored[p.into.dir] = p.report, p.copied
}

// pause waits for the next tick.
func (p *program) pause() error {
	if !p.yield(struct{}{}) {
		return errKilled
	}
	return nil
}

// Ask implements takeover.Source.
func (p *program) Ask(context.Context) (etcdsource.Answer, error) {
	answer, err := p.connection.ask()
	if p.after = &answer; err != nil {
		return answer, err
	}
	return answer, p.pause()
}

// Fence implements takeover.Source.
func (p *program) Fence(_ context.Context, fence uint64) error {
	if err := p.connection.propose(); err != nil {
		return err
	}
	w, s := p.world, p.connection.source
	w.log("Pod %s fences cluster %x with %x at revision %d", p.pod.Name, s.id, fence, s.revision())
	w.checkFence(s)
	s.raise(etcdsource.Fence(fence))
	w.takeover.strayFence = w.takeover.strayFence || p.stray()
	if p.copied != nil {
		w.seen.faults[copiedAgain]++
	}
	return p.pause()
}

// Copy implements takeover.Source.
func (p *program) Copy(context.Context) (takeover.Copy, error) {
	if err := p.connection.propose(); err != nil {
		return takeover.Copy{}, err
	}
	s := p.connection.source
	p.world.takeover.copies++
	p.after, p.copied = nil, &sourceCopy{
		Revision: s.revision(), AuthRevision: s.users, Alarms: slices.Clone(s.alarms), Size: 1 << 20,
		ShortestLease: leaseTTL,
		source:        s, values: slices.Clone(s.values), number: p.world.takeover.copies, disarms: len(s.disarmed),
		fence: fenceOf(p.pod),
	}
	return p.copied.Copy, p.pause()
}
