package access

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// running has settled with these users, on the containers a and b.
func running(users ...v1alpha1.EtcdUser) *observation {
	o := world(users...)
	o.now, o.containers = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC), []string{"a", "b"}
	o.settled()
	return o
}

func (o *observation) recordedReads() (list []string) {
	for _, r := range o.record.Watches.Reads {
		list = append(list, fmt.Sprint(r.User, ":", r.Prefix, r.Containers))
	}
	return list
}

func TestWatches_RecordsLostReads(t *testing.T) {
	t.Parallel()
	writes := user("web.a", "/web/")
	writes.Spec.Permissions[0].Access = v1alpha1.AccessWrite
	for name, tt := range map[string]struct {
		from, to v1alpha1.EtcdUser
		want     []string
	}{
		"a deleted user":         {user("web.a", "/web/"), user("web.b", "/web/"), []string{"web.a:/web/[a b]"}},
		"a narrower prefix":      {user("web.a", "/web/"), user("web.a", "/web/a/"), []string{"web.a:/web/[a b]"}},
		"a prefix for all":       {user("admin.a"), user("admin.a", "/"), []string{"admin.a:[a b]"}},
		"only writes are left":   {user("web.a", "/web/"), writes, []string{"web.a:/web/[a b]"}},
		"a wider prefix":         {user("web.a", "/web/a/"), user("web.a", "/web/"), nil},
		"a user that only wrote": {writes, user("web.b", "/web/"), nil},
	} {
		o := running(tt.from)
		o.users[0] = tt.to
		if o.settled(); !slices.Equal(o.recordedReads(), tt.want) {
			t.Errorf("%s: the record has %v, want %v", name, o.recordedReads(), tt.want)
		}
	}
}

func TestWatches_ContainersAreRecordedAfterTheWithdrawal(t *testing.T) {
	t.Parallel()
	for calls := range 2 {
		o := running(user("web.a", "/web/"))
		o.users = nil
		o.step(calls) // the operator crashes
		o.containers = []string{"a", "new"}
		if o.settled(); !slices.Equal(o.recordedReads(), []string{"web.a:/web/[a new]"}) {
			t.Errorf("after %d calls, the record has %v", calls, o.recordedReads())
		}
	}
}

func TestWatches_EnabledEndsThoseOfEarlierUsers(t *testing.T) {
	t.Parallel()
	o := running()
	spec := o.cluster.Spec.Access
	spec.Authentication, o.users = new(v1alpha1.AuthenticationDisabled), []v1alpha1.EtcdUser{user("admin.a")}
	o.settled()
	o.users = nil
	o.settled()
	spec.Authentication = new(v1alpha1.AuthenticationEnabled)
	if o.settled(); !slices.Equal(o.recordedReads(), []string{"admin.a:[a b]"}) {
		t.Errorf("the record has %v", o.recordedReads())
	}
}

func TestWatches_OverlappingPasswordsRecordNothing(t *testing.T) {
	t.Parallel()
	o := running(user("web.a", "/web/"))
	wanted := o.wantedUsers()
	extra := wanted[len(wanted)-1]
	extra.Name += ".2"
	for _, change := range o.store.Changes(append(wanted, extra)) {
		o.store.Apply(change)
	}
	if o.settled(); o.store.Owns(extra.Name) || o.recordedReads() != nil {
		t.Errorf("etcd has %v, and the record has %v", o.store.Users, o.recordedReads())
	}
}

func TestWatches_RecordIsBounded(t *testing.T) {
	t.Parallel()
	var users []v1alpha1.EtcdUser
	for i := range 2 * maxWithdrawnReads {
		users = append(users, user(fmt.Sprintf("web.%02d", i), "/web/"))
	}
	o := running(users...)
	o.users = nil
	if o.settled(); len(o.recordedReads()) != maxWithdrawnReads {
		t.Errorf("the record has %v", o.recordedReads())
	}
	o.users = users[:len(users)-1]
	o.settled()
	if o.settled(); !slices.Equal(o.recordedReads(), []string{":[a b]"}) {
		t.Errorf("one user is not back, and the record has %v", o.recordedReads())
	}
}

func TestWatches_DelayFollowsFromUID(t *testing.T) {
	t.Parallel()
	o := running(user("web.a", "/web/"))
	o.users = nil
	o.settled()
	minutes := map[time.Duration]bool{}
	for i := range 100 {
		o.cluster.UID = types.UID(fmt.Sprint("uid-", i))
		delay := o.capAtNextRollout(time.Hour)
		if delay < 2*time.Minute || delay > 10*time.Minute {
			t.Errorf("the delay of %s is %s", o.cluster.UID, delay)
		}
		minutes[delay.Truncate(time.Minute)] = true
	}
	if len(minutes) < 8 {
		t.Errorf("the delays fall only in the minutes %v", minutes)
	}
}

// Never change these values: clusters hold them.
func TestStoredFormat13_OpenWatches(t *testing.T) {
	t.Parallel()
	const stored = `{"reads":[{"user":"web.a","prefix":"/web/","at":"2026-01-01T00:00:00Z","containers":["a","b"],"due":true},` +
		`{"user":"admin.a"}],"started":"2026-01-01T00:05:00Z"}`
	o := world()
	o.record = jobs.ReadRootUser(&corev1.Secret{Data: map[string][]byte{"open-watches": []byte(stored)}})
	if got := string(jobs.RootUserSecret(o.cluster, o.record).Data["open-watches"]); got != stored {
		t.Errorf("the record is written back as %s", got)
	}
}
