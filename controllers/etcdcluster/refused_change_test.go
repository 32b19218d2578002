package etcdcluster

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
)

// stubborn is an etcd that refuses every change of its membership.
type stubborn struct {
	*recorded
	answer error
}

type stubbornMember struct {
	etcd.Client
	answer error
}

func (s stubborn) Client(target etcd.Target) (etcd.Client, error) {
	member, err := s.recorded.Client(target)
	return stubbornMember{member, s.answer}, err
}

func (m stubbornMember) AddLearner(context.Context, string) (uint64, error) { return 0, m.answer }
func (m stubbornMember) Remove(context.Context, uint64) error               { return m.answer }

// scale sets spec.replicas.
func (r *recorded) scale(replicas int32) {
	r.t.Helper()
	obj := r.cluster()
	obj.Spec.Replicas = &replicas
	if err := r.api.Update(r.t.Context(), obj); err != nil {
		r.t.Fatal(err)
	}
}

func (r *recorded) cluster() *v1alpha1.EtcdCluster {
	r.t.Helper()
	var obj v1alpha1.EtcdCluster
	if err := r.api.Get(r.t.Context(), r.key, &obj); err != nil {
		r.t.Fatal(err)
	}
	return &obj
}

// told returns the messages of Ready and Progressing.
func (r *recorded) told() [2]string {
	r.t.Helper()
	conditions := r.cluster().Status.Conditions
	return [2]string{
		meta.FindStatusCondition(conditions, v1alpha1.ConditionReady).Message,
		meta.FindStatusCondition(conditions, v1alpha1.ConditionProgressing).Message,
	}
}

// aMinute reconciles every second, and returns the messages each time and the number of status writes.
func (r *recorded) aMinute() (said [][2]string, writes int) {
	r.t.Helper()
	now, version := r.reconciler.Observer.Now(), r.cluster().ResourceVersion
	r.reconciler.Observer.Now = func() time.Time { return now }
	for range 60 {
		now = now.Add(time.Second)
		if next, _ := r.reconcile(1); next.RequeueAfter != time.Second {
			r.t.Fatalf("it is tried again after %s, want a second", next.RequeueAfter)
		}
		said = append(said, r.told())
		if is := r.cluster().ResourceVersion; is != version {
			version, writes = is, writes+1
		}
	}
	return said, writes
}

func TestStatus_PersistentEtcdRefusalIsWrittenOnce(t *testing.T) {
	unhealthy := fmt.Errorf("at 10.0.0.1:2379: %w: etcdserver: unhealthy cluster", etcd.ErrLater)
	learners := fmt.Errorf("%w: etcdserver: too many learner members in cluster", etcd.ErrTooManyLearners)
	for name, row := range map[string]struct {
		replicas int32
		answer   error
		want     string
	}{
		"a learner is not added while a link flaps": {5, unhealthy,
			`etcd temporarily rejects the request to add demo-3 as a learner ("unhealthy cluster")`},
		"a learner is not added beside another one": {5, learners,
			`etcd temporarily rejects the request to add demo-3 as a learner ("too many learner members in cluster")`},
		"a member is not removed while a link flaps": {1, unhealthy,
			`etcd temporarily rejects the request to remove member demo-2 ("unhealthy cluster")`},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRecorded(t, filepath.Join("testdata", "release-2026-11"))
			r.reconciler.Executor.Etcd = stubborn{r, row.answer}
			r.reconcile(3)
			r.scale(row.replicas)
			r.reconcile(5)
			r.elapsed += 2 * time.Second // a member that is removed leaves the Services first
			r.reconcile(2)
			said, writes := r.aMinute()
			if strings.Contains(said[20][1], "rejects") || said[59] != [2]string{row.want, row.want} || writes != 1 {
				t.Errorf("after 20 s the status says %q, after a minute %q, want %q; it was written %d times, want once",
					said[20], said[59], row.want, writes)
			}
		})
	}
}
