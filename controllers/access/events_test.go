package access

import (
	"slices"
	"testing"

	"k8s.io/client-go/tools/events"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestEvents_OneForEachKindOfChange(t *testing.T) {
	t.Parallel()
	o := world()
	spec := o.cluster.Spec.Access
	spec.Authentication = new(v1alpha1.AuthenticationDisabled)
	users := func(list ...v1alpha1.EtcdUser) func() { return func() { o.users = list } }
	for _, step := range []struct {
		do   func()
		want []string
	}{
		{users(user("admin.a"), user("admin.b")), []string{"AccessGranted Granted access to admin.a (now full access), admin.b (now full access)"}},
		{func() {}, nil},
		{users(user("admin.a")), []string{"AccessWithdrawn Withdrew full access from admin.b, but without authentication an issued certificate keeps it"}},
		{func() { spec.Authentication = new(v1alpha1.AuthenticationEnabled) }, []string{"AuthenticationTurnedOn Turned authentication on"}},
		{func() { o.users[0].Spec.Password = &v1alpha1.UserPassword{} }, nil},
		{users(user("web.a", "/web/")), []string{
			"AccessGranted Granted access to web.a (now ReadWrite /web/)", "AccessWithdrawn Withdrew access from admin.a (now no access)",
		}},
		{users(user("web.a", "/web/a/")), []string{"AccessWithdrawn Withdrew access from web.a (now ReadWrite /web/a/)"}},
	} {
		recorder, before := events.NewFakeRecorder(8), o.givenAccess()
		step.do()
		o.settled()
		(&Reconciler{Events: recorder}).emitEvents(*o, before)
		close(recorder.Events)
		var got []string
		for event := range recorder.Events {
			got = append(got, event[len("Normal "):])
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("the events are %q, want %q", got, step.want)
		}
	}
}
