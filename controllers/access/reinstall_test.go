package access

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

var proxy = []v1alpha1.EtcdUser{withoutCommonName(user("admin.proxy"))}

func (o *operator) staysOff(notice string) {
	o.t.Helper()
	o.settle()
	if got := o.Ledger.Authentication(o.cluster).Hold.Message; o.store.Enabled || !strings.Contains(got, notice) {
		o.t.Fatalf("enabled is %t, and the notice is %q, want %q", o.store.Enabled, got, notice)
	}
}

func inAnHour(o *operator) string { return "from " + o.now.Add(time.Hour).UTC().Format(time.RFC3339) }

func TestDefault_StaysOffForAnHourAfterLastUserWithoutCommonName(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*operator){
		"nothing happens":       func(*operator) {},
		"the operator restarts": (*operator).restart,
		"its Secret is deleted": func(o *operator) {
			secret := &corev1.Secret{Namespace: "shop", Name: jobs.RootUserName("demo")}
			if err := o.api.Delete(o.t.Context(), secret); err != nil {
				o.t.Fatal(err)
			}
			o.settle()
			o.restart()
		},
		"the entry is removed and added": func(o *operator) {
			access := o.cluster.Spec.Access
			o.cluster.Spec.Access = nil
			o.settle()
			o.cluster.Spec.Access = access
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := startOperator(t, defaulted(proxy...))
			o.staysOff("admin/proxy")
			o.users = nil
			end := inAnHour(o)
			o.staysOff(end)
			o.now = o.now.Add(time.Hour - time.Second)
			meanwhile(o)
			o.staysOff(end)
			if again := o.reconcile(); again != time.Second {
				t.Errorf("the next check is in %s", again)
			}
			o.now = o.now.Add(time.Second)
			if o.settle(); !o.store.Enabled || o.Ledger.Authentication(o.cluster).Hold.Cause != nil {
				t.Error("the hold outlasts its hour")
			}
		})
	}
}

func TestDefault_HourOfHold(t *testing.T) {
	t.Parallel()
	held := func(t *testing.T, users ...v1alpha1.EtcdUser) *operator {
		o := startOperator(t, defaulted(users...))
		o.staysOff("would have to use their passwords")
		o.users = nil
		return o
	}
	t.Run("begins again with each reinstall", func(t *testing.T) {
		o := held(t, proxy...)
		o.staysOff(inAnHour(o))
		o.users, o.now = proxy, o.now.Add(time.Minute)
		o.staysOff("admin/proxy")
		o.users, o.now = nil, o.now.Add(2*time.Hour)
		o.staysOff(inAnHour(o))
	})
	t.Run("follows a user that was deleted while the operator was down", func(t *testing.T) {
		o := held(t, withoutCommonName(user("web.proxy", "/web/")))
		o.restart()
		o.staysOff(inAnHour(o))
	})
	t.Run("begins after a pause", func(t *testing.T) {
		o := held(t, proxy...)
		o.cluster.Spec.Paused = new(true)
		o.staysOff("an hour after")
		o.cluster.Spec.Paused, o.now = nil, o.now.Add(2*time.Hour)
		o.staysOff(inAnHour(o))
	})
	t.Run("does not delay Enabled", func(t *testing.T) {
		o := held(t, proxy...)
		o.staysOff(inAnHour(o))
		o.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationEnabled)
		if o.settle(); !o.store.Enabled {
			t.Error("authentication stays off")
		}
	})
	t.Run("does not follow a user that held nothing back", func(t *testing.T) {
		w := defaulted(proxy...)
		w.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationDisabled)
		o := startOperator(t, w)
		o.settle()
		o.users, o.cluster.Spec.Access.Authentication = nil, nil
		if o.settle(); !o.store.Enabled {
			t.Error("authentication stays off")
		}
	})
}
