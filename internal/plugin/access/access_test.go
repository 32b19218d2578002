package access

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestUserOf_ReadsEtcdctlVariables(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		environment map[string]string
		want        [2]string
	}{
		"nobody":                            {nil, [2]string{}},
		"with the password":                 {map[string]string{userVariable: "root:se:cret"}, [2]string{"root", "se:cret"}},
		"with a separate password variable": {map[string]string{userVariable: "root", passwordVariable: "secret"}, [2]string{"root", "secret"}},
	} {
		user, password := userOf(func(variable string) string { return c.environment[variable] })
		if got := [2]string{user, password}; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestExplained_AuthErrorGetsAdvice(t *testing.T) {
	t.Parallel()
	if got := ExplainAuth(rpctypes.ErrUserNotFound).Error(); !strings.Contains(got, userVariable+"=root:PASSWORD") {
		t.Errorf("etcd does not know the user: %s", got)
	}
	if other := errors.New("connection refused"); ExplainAuth(other) != other { //nolint:errorlint // the very same
		t.Errorf("another error: %v", ExplainAuth(other))
	}
}

func TestPermissionsHint_ClientSecretWithoutAccess(t *testing.T) {
	t.Parallel()
	c := &v1alpha1.EtcdCluster{}
	c.Namespace, c.Name, c.Status.Authentication = "shop", "demo", new(v1alpha1.AuthenticationEnabled)
	unset := func(string) string { return "" }
	if hint := noPermissionsHint(c, unset); hint != "" {
		t.Errorf("with full access: %s", hint)
	}
	c.Spec.Access = &v1alpha1.AccessSpec{ClientSecret: new(v1alpha1.ClientSecretNoRights)}
	if hint := noPermissionsHint(c, unset); !strings.Contains(hint, "kubectl -n shop get secret demo-root-user") {
		t.Errorf("without access: %q", hint)
	}
	if hint := noPermissionsHint(c, func(string) string { return "root" }); hint != "" {
		t.Errorf("with a user in the environment: %s", hint)
	}
}

func TestContactAll_DoesNotWaitForADeadNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pods, began := make([]corev1.Pod, 3), time.Now()
		got := contactAll(pods, func(m *Member) error {
			switch m.Pod {
			case &pods[0]:
				<-t.Context().Done()
			case &pods[1]:
				return io.EOF
			}
			return nil
		})
		if got[0].err == nil || got[1].err == nil || got[2].err != nil || time.Since(began) != stragglerTime {
			t.Errorf("got %v after %s", got, time.Since(began))
		}
	})
}
