//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework/source"
)

// Every manifest has the consent from the start, so only the refusal protects the source.
func TestAdopt_BadInputLeavesSourceUntouched(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.bitnami(sourceImage, 1, sessionTTL)
	pod := (&cluster{world: w}).pod(source.Name + "-0")
	manifest := func(changes ...func(*v1alpha1.EtcdClusterSpec)) v1alpha1.EtcdClusterSpec {
		return spec(1, append([]func(*v1alpha1.EtcdClusterSpec){old.adopting, takeOver(old.before.ID())}, changes...)...)
	}
	refused := func(c *cluster, words string) {
		t.Helper()
		if message := c.asksFor(v1alpha1.ReasonTakeOverRefused); !strings.Contains(message, words) {
			t.Errorf("the refusal of %s does not mention %q", c.key.Name, words)
		}
		c.leftRunning(pod)
		c.delete()
	}

	w.secret("wrong", map[string]string{"password": "wrong"})
	for c, words := range map[*cluster]string{
		w.create("password", manifest(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.ClientSecret = &v1alpha1.AdoptSecret{Name: "wrong"} })): "password",
		w.create("id", manifest(takeOver("1234567890abcdef"))):                                                                            old.before.ID(),
		w.create("older", manifest(version(releases.Etcd35))):                                                                             releases.Etcd36,
		w.create(source.Name, manifest(func(s *v1alpha1.EtcdClusterSpec) { s.ClientService = nil })):                                      source.Name,
	} {
		refused(c, words)
	}
	w.must(old.source.Fill(w.ctx, 110))
	refused(w.create("small", manifest(volumeSize("100Mi"))), "storage.size")
	old.storePods()
	refused(w.create("own", manifest()), "Kubernetes")

	old.isNotFenced()
	for failure := range old.clientsLostNothing().Failures {
		if strings.Contains(failure, "corrupt") {
			w.broken("the source was fenced: %s", failure)
		}
	}

	w.must(old.source.AsRoot(w.ctx, old.source.Endpoint, func(ctx context.Context, etcd *clientv3.Client) error {
		members, err := etcd.MemberList(ctx)
		if err != nil {
			return err
		}
		_, err = etcdserverpb.NewMaintenanceClient(etcd.ActiveConnection()).Alarm(ctx, &etcdserverpb.AlarmRequest{
			Action: etcdserverpb.AlarmRequest_ACTIVATE, Alarm: etcdserverpb.AlarmType_NOSPACE, MemberID: members.Members[0].ID,
		})
		return err
	}))
	refused(w.create("alarm", manifest()), "NOSPACE")
	if alarms := old.stateAt(old.source.Member(0)).Alarms; len(alarms) != 1 || alarms[0].Alarm != etcdserverpb.AlarmType_NOSPACE {
		w.broken("the source has the alarms %v, want only its own NOSPACE", alarms)
	}
}

// storePods makes the source look like the etcd of this Kubernetes: it stores each new Pod of the namespace under the
// key that kube-apiserver uses. The real one is not used, because a bug would fence it and stop every other test.
func (o *oldEtcd) storePods() {
	o.t.Helper()
	etcd, err := o.source.Connect(o.ctx, o.source.Endpoint, "root", o.source.RootPassword)
	o.must(err)
	pods, err := o.Clientset.CoreV1().Pods(o.namespace).Watch(o.ctx, metav1.ListOptions{})
	o.must(err)
	go func() {
		defer func() { _ = etcd.Close() }()
		for event := range pods.ResultChan() { // closed with the test's context
			if pod, ok := event.Object.(*corev1.Pod); ok {
				// If either fails, the takeover is not refused and the test fails.
				stored, _ := pod.Marshal()
				_, _ = etcd.Put(o.ctx, "/registry/pods/"+pod.Namespace+"/"+pod.Name, "k8s\x00"+string(stored))
			}
		}
	}()
}
