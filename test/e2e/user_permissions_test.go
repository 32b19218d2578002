//go:build e2e

package e2e

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestUser_LimitedToItsPrefix(t *testing.T) {
	t.Parallel()
	for _, release := range releases.Tested() {
		t.Run("etcd "+release, func(t *testing.T) {
			t.Parallel()
			web := newWorld(t)
			c := newWorld(t).create("demo", spec(1, version(release), gateway, func(s *v1alpha1.EtcdClusterSpec) {
				s.Access = &v1alpha1.AccessSpec{Users: []v1alpha1.UserAccess{
					{Namespaces: []string{web.namespace}, Prefixes: []v1alpha1.KeyPrefix{"/web/"}},
				}}
			}, authentication(v1alpha1.AuthenticationEnabled)))
			web.createUser("app", c, may(v1alpha1.AccessReadWrite, "/web/"))
			web.createUser("gateway", c, may(v1alpha1.AccessReadWrite, "/web/"), forGateway)
			c.ready()
			app, owner := web.application("app", c), c.holderOf("demo-client-tls", c)
			app.triesEtcd(owner.etcd())
			web.application("gateway", c).triesGateway()

			web.editUser("app", may(v1alpha1.AccessReadWrite, "/"))
			web.userIs("app", metav1.ConditionFalse, v1alpha1.ReasonNotPermitted)
			app.isLimitedTo("/web/")

			if _, err := web.tryKubectl("patch", "etcduser", "app", "--type=merge", "-p", `{"spec": {"clusterName": "dmeo"}}`); err == nil {
				t.Error("a typo has detached the user from its cluster")
			}

			root := "--user=root:" + string(c.secret("demo-root-user").Data["password"])
			c.etcdctl("demo-0", root, "user", "add", web.namespace+".admin", "--no-password")
			web.createUser("admin", c, may(v1alpha1.AccessRead, "/web/"))
			web.userIs("admin", metav1.ConditionFalse, v1alpha1.ReasonUserExists)
			if _, err := web.tryKubectl("get", "secret", "admin-etcd"); err == nil {
				web.broken("an EtcdUser got a certificate for an etcd user that it does not own")
			}

			c.edit(func(s *v1alpha1.EtcdClusterSpec) {
				s.Access.Users, s.Access.ClientSecret = nil, new(v1alpha1.ClientSecretNoRights)
			})
			app.losesAccess("/web/")
			owner.losesAccess("/web/")
			c.etcdctl("demo-0", root, "user", "get", web.namespace+".admin")
		})
	}
}

// triesEtcd tries the calls that would give a user of /web/ more access.
func (a *application) triesEtcd(owner *clientv3.Client) {
	a.t.Helper()
	ctx, c := a.ctx, a.etcd()
	lease, err := owner.Grant(ctx, 600)
	a.must(err)
	_, err = owner.Put(ctx, "/other/key", "secret", clientv3.WithLease(lease.ID))
	a.must(err)
	a.isLimitedTo("/web/")
	failure := func(_ any, err error) error { return err }
	nested := clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpGet("/other/key")}, nil)
	for what, err := range map[string]error{
		"write a sibling":              failure(c.Put(ctx, "/website", "")),
		"read past its prefix":         failure(c.Get(ctx, "/web/", clientv3.WithFromKey())),
		"delete past its prefix":       failure(c.Delete(ctx, "/web/", clientv3.WithFromKey())),
		"read in a nested transaction": failure(c.Txn(ctx).Then(nested).Commit()),
		"guess a value":                failure(c.Txn(ctx).If(clientv3.Compare(clientv3.Value("/other/key"), "=", "secret")).Commit()),
		"revoke a neighbor's lease":    failure(c.Revoke(ctx, lease.ID)),
		"compact":                      failure(c.Compact(ctx, 1)),
		"grant itself root":            failure(c.UserGrantRole(ctx, a.namespace+".app", "root")),
		"change the password of root":  failure(c.UserChangePassword(ctx, "root", "mine")),
		"switch authentication off":    failure(c.AuthDisable(ctx)),
		"remove a member":              failure(c.MemberRemove(ctx, 1)),
		"take a snapshot":              failure(c.SnapshotWithVersion(ctx)),
	} {
		a.isRefused(what, err)
	}
	for key, option := range map[string]clientv3.OpOption{"/other/": clientv3.WithPrefix(), "/web/": clientv3.WithFromKey()} {
		if answer := <-c.Watch(ctx, key, option, clientv3.WithRev(1)); !strings.Contains(errorText(answer.Err()), "permission denied") {
			a.broken("a watch from %s returns %v (%v)", key, answer.Events, answer.Err())
		}
	}
}

// triesGateway signs in as APISIX does, and also tries without a token. The requests have no Accept header, so etcd
// attributes a request without a token to the member's own certificate (server/auth/store.go, AuthInfoFromTLS).
func (a *application) triesGateway() {
	a.t.Helper()
	config, err := a.TLSFrom(a.ctx, a.key, "localhost")
	a.must(err)
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}
	post := func(path, token, body string) (ok bool, newToken string) {
		request, err := http.NewRequestWithContext(a.ctx, http.MethodPost, "https://"+a.etcd().Endpoints()[0]+path, strings.NewReader(body))
		a.must(err)
		if token != "" {
			request.Header.Set("Authorization", token)
		}
		response, err := web.Do(request)
		a.must(err)
		defer func() { _ = response.Body.Close() }()
		var answer struct{ Token string }
		a.must(json.NewDecoder(response.Body).Decode(&answer))
		return response.StatusCode == http.StatusOK, answer.Token
	}
	signIn := func(name, password string) string {
		_, token := post("/v3/auth/authenticate", "", fmt.Sprintf(`{"name": %q, "password": %q}`, name, password))
		return token
	}
	writes := func(token, key string) bool {
		ok, _ := post("/v3/kv/put", token, fmt.Sprintf(`{"key": %q}`, base64.StdEncoding.EncodeToString([]byte(key))))
		return ok
	}
	name, former := a.values()["username"], a.values()["password"]
	a.editUser("gateway", func(s *v1alpha1.EtcdUserSpec) { s.Password.Rotation = new("now") })
	a.userIs("gateway", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	token := signIn(name, a.values()["password"])
	if !writes(token, "/web/key") {
		a.t.Error("with its password the user cannot write its own key")
	}
	for what, works := range map[string]bool{
		"write another key":                  writes(token, "/other/key"),
		"write as the member":                writes("", "/other/key"),
		"sign in with its former password":   signIn(name, former) != "",
		"sign in as client without password": signIn("client", "") != "",
	} {
		if works {
			a.broken("through the gateway the user can %s", what)
		}
	}
}

func TestAuth_DisabledOnlyWhenNoTenantHasAccess(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3, withTLS(clientGrace(0)), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"))
	c.ready()
	app, writing, old := w.application("app", c).copied(c), c.write(), c.credentials()
	c.etcdctl("demo-0", "--user=root:"+string(c.secret("demo-root-user").Data["password"]), "auth", "disable")
	app.losesAccess("/other/")
	if marks := c.secret("demo-client-ca").Annotations; marks["quorate.dev/tenant-cas"] == "" {
		t.Errorf("the CA has signed for a tenant, but its Secret has only the annotations %v", marks)
	}

	c.edit(authentication(v1alpha1.AuthenticationDisabled))
	c.reports("would otherwise get full access: " + w.namespace + ".app")
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonAuthChangeRefused)
	app.isLimitedTo("/app/")
	w.kubectl("delete", "etcduser", "app")
	c.reports("set spec.tls.caRotation")
	app.losesAccess("/app/")

	c.edit(withTLS(caRotation("once")))
	c.rotated(old)
	if c.ready().Status.Authentication != nil {
		t.Error("the status still says that authentication is on")
	}
	c.shutOut(old)
	if users := c.etcdctl("demo-0", "user", "list"); strings.TrimSpace(users) != "" {
		t.Errorf("these users are left: %s", users)
	}
	writing.nothingLost()
}
