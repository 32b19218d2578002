//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func TestRepair_CorruptMemberReplacedAndVolumeKept(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids := c.ids()
	w := c.write()
	victim := c.pod(c.follower())
	volume := c.volumeOf(victim)
	c.raiseCorrupt(c.leader(), ids[victim.Name])
	c.onlyReplaced(ids, victim.Name)
	w.continues() // no write is accepted while the alarm is raised
	w.nothingLost()
	pvcs, err := c.pvcs(c.ctx)
	c.must(err)
	if kept, found := pvcs[volume.Name]; !found || kept.Annotations[metadata.AnnotationEvidence] != "true" {
		c.broken("the volume %s of the corrupt member is not kept as evidence: %v", volume.Name, kept.Annotations)
	}
}

// This imitates silent disk corruption. etcd 3.5 detects it when it compares compaction hashes, once a minute, and
// names no member.
func TestRepair_CorruptAlarmNamesNoMember(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	world.localOnly()
	c := world.create("demo", spec(3, version(releases.Etcd35)))
	c.ready()
	kept := c.fill()
	ids := c.ids()
	victim := c.pod(c.follower())
	volume := c.volumeOf(victim)
	c.falsify(victim, kept)
	client, err := c.members.Client(c.ctx, c.leader())
	c.must(err)
	latest, err := client.Get(c.ctx, kept.prefix)
	c.must(err)
	_, err = client.Compact(c.ctx, latest.Header.Revision)
	c.must(err)
	c.onlyReplaced(ids, victim.Name)
	c.keptAsEvidence(volume, v1alpha1.ConditionActionRequired)
	c.write().continues() // no write is accepted while the alarm is raised
	c.holds(kept)
}

// Members that start together skip etcd's own check, so only the operator can notice this.
func TestRepair_CorruptMemberCaughtAfterFullStop(t *testing.T) {
	t.Parallel()
	world := newWorld(t)
	world.localOnly()
	c := world.create("demo", spec(3))
	c.ready()
	kept := c.fill()
	ids := c.ids()
	victim := c.pod(c.follower())
	volume := c.volumeOf(victim)
	c.hibernate(true)
	c.asleep()
	c.falsify(victim, kept)
	c.hibernate(false)
	c.onlyReplaced(ids, victim.Name)
	c.keptAsEvidence(volume, v1alpha1.ConditionActionRequired)
	c.write().continues() // no write is accepted while the alarm is raised
	c.holds(kept)
}

func TestRepair_ReadsContinueWhileCorruptMemberIsUnknown(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1))
	c.ready()
	ids := c.ids()
	kept := c.fill()
	c.raiseCorrupt(c.leader(), 0)
	c.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue, v1alpha1.ReasonAlarm)
	c.remain(ids, 10*time.Second) // longer than a kubelet takes to mark a member not ready
	if !framework.PodReady(c.pod("demo-0")) {
		t.Error("the member is not ready, so that no Service leads to it")
	}
	c.holds(kept)
}

// falsify changes one letter of each value in the member's database file, whether or not etcd runs.
func (c *cluster) falsify(pod *corev1.Pod, d data) {
	c.t.Helper()
	path := filepath.Join(c.pathOf(pod), "data", "member", "snap", "db")
	c.eventually("waiting until "+pod.Name+" has written its database", settle, func(context.Context) string {
		file, err := os.OpenFile(path, os.O_RDWR, 0)
		c.must(err)
		defer func() { c.must(file.Close()) }()
		content, err := io.ReadAll(file)
		c.must(err)
		changed := 0
		for _, value := range d.keys {
			for at := 0; ; at++ {
				next := bytes.Index(content[at:], []byte(value))
				if next < 0 {
					break
				}
				at += next
				_, err = file.WriteAt([]byte{content[at] ^ 1}, int64(at))
				c.must(err)
				changed++
			}
		}
		if changed == 0 {
			return "it holds none of the values"
		}
		return ""
	})
}

// raiseCorrupt raises the alarm as etcd does when it finds that a member's data differs.
func (c *cluster) raiseCorrupt(through string, id uint64) {
	c.t.Helper()
	client, err := c.members.Client(c.ctx, through)
	c.must(err)
	_, err = etcdserverpb.NewMaintenanceClient(client.ActiveConnection()).Alarm(c.ctx, &etcdserverpb.AlarmRequest{
		Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: id, Alarm: etcdserverpb.AlarmType_CORRUPT,
	})
	c.must(err)
}
