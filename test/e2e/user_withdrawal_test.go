//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// The cluster has nothing but an entry in spec.access.users.
func TestUser_DeletedUserLosesReadsAndWatchesByDefault(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3, permits(w.namespace)))
	w.createUser("app", c)
	c.ready()
	c.etcdctl("demo-0", "put", "/key", "allowed")
	app, writing := w.application("app", c).copied(c), c.write()
	watch := app.etcd().Watch(w.ctx, "/key", clientv3.WithRev(1))
	first := <-watch
	w.must(first.Err())

	w.kubectl("delete", "etcduser", "app")
	app.losesAccess("/key")
	for _, open := range []bool{true, false} {
		w.eventually("waiting for the notice to come and go", 10*time.Minute+settle, func(context.Context) string {
			if got := asJSON(c.get().Status.Waits); strings.Contains(got, "WatchesOutlastAccess") != open {
				return "the status has " + got
			}
			return ""
		})
	}
	c.ready()
	c.etcdctl("demo-0", "put", "/key", "written later")
	select {
	case answer := <-watch:
		if len(answer.Events) > 0 {
			w.broken("the deleted user's watch delivers %v", answer.Events)
		}
	case <-time.After(5 * time.Second): // the client keeps dialing the former Pod
	}
	writing.nothingLost()
	if events := w.kubectl("get", "events", "--field-selector=reason=AccessWithdrawn"); !strings.Contains(events, w.namespace+".app") {
		t.Errorf("no event names the user:\n%s", events)
	}
}
