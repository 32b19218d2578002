//go:build e2e && vault

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// Vault's lock is a lease of 15 s. If Vault cannot renew it, Vault steps down and its own clients fail.
func TestVault_KeepsItsLockThroughRolloutsWhileServicesLag(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, version(releases.Etcd36), onlyPrefix(w.namespace, "/vault/"), func(s *v1alpha1.EtcdClusterSpec) {
		s.MinReadySeconds = nil
		s.TLS = &v1alpha1.TLSSpec{ExtraSANs: []string{"*." + w.namespace + ".svc"}}
	}))
	w.createUser("vault", c, may(v1alpha1.AccessReadWrite, "/vault/"))
	c.ready()
	user := w.application("vault", c)
	v := c.vault(user, c.laggingServices(5*time.Second))
	lock := v.lock(user)
	for _, rollout := range []struct {
		name string
		edit func(*v1alpha1.EtcdClusterSpec)
	}{{"restart", restartedAt("now")}, {"upgrade", version(releases.Etcd37)}} {
		stop := v.write()
		c.edit(rollout.edit)
		c.ready()
		t.Logf("%s: %s", rollout.name, stop())
		if now := v.lock(user); now != lock {
			c.broken("Vault lost its lock during the %s: it was %s, and is %s", rollout.name, lock, now)
		}
	}
}

// vault is an initialized and unsealed Vault server.
type vault struct {
	*world
	url, token string
}

// vault runs Vault in the network of a node, with the settings of the manual. It must not replace the endpoints with
// those from etcd's member list (sync), which do not lag.
func (c *cluster) vault(user *application, endpoints []string) *vault {
	c.t.Helper()
	dir := c.t.TempDir()
	for key, value := range user.values() {
		c.must(os.WriteFile(filepath.Join(dir, key), []byte(value), 0o600))
	}
	var nodes corev1.NodeList
	c.must(c.Client.List(c.ctx, &nodes))
	node := nodes.Items[0]
	at := slices.IndexFunc(node.Status.Addresses, func(a corev1.NodeAddress) bool { return a.Type == corev1.NodeInternalIP })
	address := node.Status.Addresses[at].Address + ":18200"
	file := filepath.Join(dir, "vault.hcl")
	c.must(os.WriteFile(file, fmt.Appendf(nil, `disable_mlock = true
log_level = "warn"
api_addr = "http://%[1]s"
listener "tcp" { address = %[1]q, tls_disable = true }
storage "etcd" {
  address = %[2]q, etcd_api = "v3", ha_enabled = "true", path = "/vault/", sync = "false"
  tls_ca_file = "%[3]s/ca.crt", tls_cert_file = "%[3]s/tls.crt", tls_key_file = "%[3]s/tls.key"
}
`, address, strings.Join(endpoints, ","), dir), 0o600))
	argv := c.Tool("exec", node.Name, "--", "setpriv", "--pdeathsig", "KILL", os.Getenv("QUORATE_VAULT"), "server", "-config="+file)
	cmd := exec.CommandContext(c.ctx, filepath.Join(c.Root, argv[0]), argv[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.Root, c.t.Output(), c.t.Output(), time.Second
	c.must(cmd.Start())
	c.t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	v := &vault{world: c.world, url: "http://" + address + "/v1/"}
	v.unseal()
	return v
}

func (v *vault) unseal() {
	v.t.Helper()
	v.eventually("waiting until Vault answers", settle, func(ctx context.Context) string {
		_, err := v.call(ctx, http.MethodGet, "sys/init", "")
		return errorText(err)
	})
	answer, err := v.call(v.ctx, http.MethodPut, "sys/init", `{"secret_shares": 1, "secret_threshold": 1}`)
	v.must(err)
	var secrets struct {
		Keys  []string `json:"keys"`
		Token string   `json:"root_token"`
	}
	v.must(json.Unmarshal(answer, &secrets))
	_, err = v.call(v.ctx, http.MethodPut, "sys/unseal", fmt.Sprintf(`{"key": %q}`, secrets.Keys[0]))
	v.must(err)
	v.token = secrets.Token
	v.eventually("waiting until Vault is active", settle, func(ctx context.Context) string { return errorText(v.put(ctx)) })
}

func (v *vault) put(ctx context.Context) error {
	_, err := v.call(ctx, http.MethodPut, "cubbyhole/test", `{"value": "x"}`)
	return err
}

func (v *vault) call(ctx context.Context, method, path, body string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, v.url+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("X-Vault-Token", v.token)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request) // without a proxy
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	answer, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%s %s: %s: %s", method, path, response.Status, bytes.TrimSpace(answer))
	}
	return answer, err
}

// lock returns the key of Vault's lock, which contains its lease, and the revision at which it was taken.
func (v *vault) lock(user *application) (lock string) {
	v.t.Helper()
	v.eventually("waiting for Vault's lock", settle, func(ctx context.Context) string {
		got, err := user.etcd().Get(ctx, "/vault/core/lock/", clientv3.WithPrefix())
		if err != nil || len(got.Kvs) != 1 {
			return fmt.Sprint(got, err)
		}
		lock = fmt.Sprintf("%s of revision %d", got.Kvs[0].Key, got.Kvs[0].CreateRevision)
		return ""
	})
	return lock
}

// write writes to Vault until the returned function is called, which describes the result.
func (v *vault) write() (stop func() string) {
	ctx, cancel := context.WithCancel(v.ctx)
	result := make(chan string, 1)
	go func() {
		written, failed, longest, last := 0, 0, time.Duration(0), time.Now()
		for ticks := time.Tick(200 * time.Millisecond); ctx.Err() == nil; <-ticks {
			err := v.put(v.ctx)
			longest = max(longest, time.Since(last))
			if err != nil {
				failed++
				continue
			}
			written, last = written+1, time.Now()
		}
		result <- fmt.Sprintf("%d writes to Vault, %d failed, longest pause %.1f s", written, failed, longest.Seconds())
	}()
	return func() string { cancel(); return <-result }
}
