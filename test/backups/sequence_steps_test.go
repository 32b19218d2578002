package backups

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// step is something that users do, or that happens to them.
type step struct {
	name string
	// harmless means that a healthy archive of a hibernated cluster must stay Ready.
	harmless bool
	do       func(*sequence)
}

var steps = []step{
	{"empty endpoint", true, func(q *sequence) { q.setEndpoint(q.newServer()) }},
	{"endpoint with the data", true, (*sequence).moveWithData},
	{"first endpoint", true, func(q *sequence) { q.setEndpoint(firstServer) }},
	{"rename the Secret", true, func(q *sequence) { q.renameSecret("valid") }},
	{"wrong credentials", false, func(q *sequence) { q.renameSecret("revoked") }},
	{"add a key", true, func(q *sequence) { q.keys = fmt.Sprintln("key", len(q.played)) + q.keys; q.setKeys(q.keys) }},
	{"replace the key", false, func(q *sequence) { q.keys = fmt.Sprint("key ", len(q.played)); q.setKeys(q.keys) }},
	{"recreate", false, func(q *sequence) { q.recreate(false, q.editImmutable) }},
	{"orphan", false, func(q *sequence) { q.recreate(true, q.editImmutable) }},
	{"switch modes", false, (*sequence).switchModes},
	{"hibernate", true, func(q *sequence) { q.hibernate(true) }},
	{"wake", false, func(q *sequence) { q.hibernate(false) }},
	{"pause or resume", true, func(q *sequence) { q.paused = !q.paused; q.pause(q.paused) }},
	{"break the schedule", false, func(q *sequence) { q.schedule(badSchedule) }},
	{"new schedule", false, func(q *sequence) { q.schedule(q.anySchedule()) }},
	{"freeze or thaw the CronJob", false, func(q *sequence) { q.cronJobFrozen = !q.cronJobFrozen }},
	{"take a backup", true, (*sequence).takeBackup},
	{"take a backup", true, (*sequence).takeBackup},
	{"delete a backup", true, (*sequence).deleteBackup},
	{"a day passes", true, func(q *sequence) { q.now = q.now.Add(25 * time.Hour) }},
	{"restore the cluster", false, (*sequence).restoreCluster},
	{"restart the operator", true, func(q *sequence) { q.startOperator() }},
	{"lose finished Pods", true, (*sequence).loseFinishedPods},
	{"nodes come late", false, (*sequence).delayNodes},
}

func (q *sequence) newServer() string { return fmt.Sprintf("https://server-%d.example", len(q.played)) }

func (q *sequence) anySchedule() string {
	return []string{"*/4 * * * *", "@hourly", "@daily"}[q.random.IntN(3)]
}

func (q *sequence) moveWithData() {
	former := q.today()
	q.setEndpoint(q.newServer())
	if q.today() != former {
		*q.today() = *former.clone()
	}
}

// editImmutable changes what only a new EtcdArchive can, or nothing.
func (q *sequence) editImmutable(spec *v1alpha1.EtcdArchiveSpec) {
	switch q.random.IntN(5) {
	case 0:
		q.note("with another PVC")
		spare := pvc("standard")
		spare.Name = fmt.Sprintf("spare-%d-pvc", len(q.played))
		q.create(spare)
		spec.Destination = v1alpha1.ArchiveDestination{Volume: &v1alpha1.VolumeDestination{ClaimName: spare.Name}}
	case 1:
		q.note("with another bucket")
		spec.Destination = q.bucket(fmt.Sprintf("spare-%d-bucket", len(q.played)))
	case 2:
		q.note("without encryption")
		spec.Encryption = nil
	}
}

func (q *sequence) switchModes() {
	if q.archive().Spec.Snapshots == nil {
		q.schedule(q.anySchedule())
		return
	}
	edit(q.world, etcdArchive(), func(a *v1alpha1.EtcdArchive) { a.Spec.Snapshots = nil })
}

func (q *sequence) takeBackup() {
	b := etcdBackup()
	b.Name = fmt.Sprint("backup-", len(q.played))
	q.create(b)
}

func (q *sequence) deleteBackup() {
	if all := q.list(&v1alpha1.EtcdBackupList{}); len(all) > 0 {
		q.remove(all[q.random.IntN(len(all))])
	}
}

// restoreCluster gives the cluster another ID. The operator sees that before the next Pod reaches the new members.
func (q *sequence) restoreCluster() {
	if slow := q.slow; !q.stopped {
		q.etcdDown, q.slow = true, false // attempts that are under way lose their connection
		for _, obj := range q.list(&corev1.PodList{}) {
			if pod := obj.(*corev1.Pod); pod.Status.Phase == corev1.PodRunning {
				q.runPod(pod)
			}
		}
		q.etcdDown, q.slow, q.clusterID = false, slow, q.clusterID+1
		q.runCluster()
		q.reconcile()
	}
}

func (q *sequence) loseFinishedPods() {
	for _, obj := range q.list(&corev1.PodList{}) {
		if phase := obj.(*corev1.Pod).Status.Phase; phase == corev1.PodSucceeded || phase == corev1.PodFailed {
			q.remove(obj)
		}
	}
}

// delayNodes keeps new Pods pending for a while, so that they all start at once.
func (q *sequence) delayNodes() {
	q.noNodes = true
	q.rounds(4)
	q.noNodes = false
}
