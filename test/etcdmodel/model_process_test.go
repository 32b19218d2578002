package etcdmodel_test

import (
	"testing"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
)

// config is what a member of three would be started with.
func (w *modelWorld) config(name string) etcdmodel.ProcessConfig {
	return etcdmodel.ProcessConfig{
		PodUID: name, Name: name, Address: name + ":2379", PeerURL: w.peerURL(name), ClientURL: w.clientURL(name),
		InitialCluster: "a=http://a:2380,b=http://b:2380,c=http://c:2380", Token: w.token(), Version: "3.6.16",
		DataDir: w.volumes[name],
	}
}

func TestModel_AllMembersReportAlarms(t *testing.T) {
	w := newCluster(t, "a", "b", "c")
	w.model.SetAlarms(w.volumes["a"].ClusterID(), etcd.Alarm{MemberID: w.id("b"), Type: etcd.AlarmNoSpace})
	for _, name := range []string{"a", "b"} {
		alarms, err := w.client(name).Alarms(t.Context())
		if err != nil || len(alarms) != 1 || alarms[0].MemberID != w.id("b") {
			t.Errorf("%s lists the alarms %v, %v", name, alarms, err)
		}
		if s, err := w.client(name).Status(t.Context()); err != nil || len(s.Errors) != 1 {
			t.Errorf("the status of %s is %+v, %v; want one error", name, s, err)
		}
	}
}
