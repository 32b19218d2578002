package source

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	_ "embed" // for the manifest
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"
	"text/template"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/framework"
)

//go:embed bitnami.yaml
var bitnami string

// Bitnami starts the StatefulSet of bitnami.yaml and enables authentication.
func Bitnami(
	ctx context.Context, env *framework.Environment, namespace, image string, replicas int,
) (*Source, error) {
	s, err := At(ctx, env, namespace, nil)
	if err != nil {
		return nil, err
	}
	password := rand.Text()
	if s.manifest, err = s.render(image, password, replicas); err != nil {
		return nil, fmt.Errorf("render the source's manifest: %w", err)
	}
	if err := s.apply(ctx, s.manifest); err != nil {
		return nil, err
	}
	if _, err := s.kubectl(ctx, "rollout", "status", "statefulset/"+Name); err != nil {
		return nil, err
	}
	if err := s.Serves(ctx); err != nil {
		return nil, err
	}
	err = s.AsRoot(ctx, s.Endpoint, func(ctx context.Context, c *clientv3.Client) error {
		return errors.Join(
			failure(c.UserAdd(ctx, "root", password)),
			failure(c.UserGrantRole(ctx, "root", "root")),
			failure(c.RoleAdd(ctx, appUser)),
			failure(c.RoleGrantPermission(ctx, appUser, appPrefix, clientv3.GetPrefixRangeEnd(appPrefix),
				clientv3.PermissionType(clientv3.PermReadWrite))),
			failure(c.UserAdd(ctx, appUser, appPassword)),
			failure(c.UserGrantRole(ctx, appUser, appUser)),
			failure(c.AuthEnable(ctx)),
		)
	})
	if err != nil {
		return nil, fmt.Errorf("enable authentication in the source: %w", err)
	}
	s.RootPassword = password
	return s, nil
}

func failure[T any](_ T, err error) error { return err }

func (s *Source) host(ordinal int) string {
	return fmt.Sprintf("%s-%d.%[1]s-headless.%[3]s.svc.cluster.local", Name, ordinal, s.Namespace)
}

// Member is the client URL of one Pod of the StatefulSet. It also works while the Pod is not ready.
func (s *Source) Member(ordinal int) string { return "http://" + s.host(ordinal) + ":2379" }

// dnsLookups is so many that one of three DNS servers is left out less than once in 3,000 times.
const dnsLookups = 20

// Resolves waits until the DNS servers know each member, as they do for a source that has run for a while. Peers ask
// for each other before their Pods have addresses, and a DNS server caches the answer that a name does not exist.
func (s *Source) Resolves(ctx context.Context, replicas int) error {
	return framework.Eventually(ctx, func(ctx context.Context) string {
		for i := range replicas * dnsLookups {
			conn, err := s.network.Dial(ctx, s.host(i%replicas)+":2379")
			if err != nil {
				return err.Error()
			}
			_ = conn.Close() // nothing was sent
		}
		return ""
	})
}

func (s *Source) render(image, password string, replicas int) (string, error) {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return "", err
	}
	keyFile := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})
	var peers []string
	for i := range replicas {
		peers = append(peers, fmt.Sprintf("%s-%d=http://%s:2380", Name, i, s.host(i)))
	}
	t, err := template.New("").Parse(bitnami)
	if err != nil {
		return "", err
	}
	var manifest bytes.Buffer
	err = t.Execute(&manifest, map[string]any{
		"Namespace": s.Namespace, "Image": image, "Replicas": replicas, "InitialCluster": strings.Join(peers, ","),
		"Password": password, "TokenKey": base64.StdEncoding.EncodeToString(keyFile),
		"HasLivez": !strings.Contains(image, ":v3.4."),
	})
	return manifest.String(), err
}

func (s *Source) kubectl(ctx context.Context, args ...string) (string, error) {
	return s.env.Run(ctx, s.env.Kubectl(append([]string{"-n", s.Namespace}, args...)...)...)
}

// ApplyAgain resets the StatefulSet and its Services to their manifest, including the whole selectors.
func (s *Source) ApplyAgain(ctx context.Context) error {
	return s.withFile(ctx, "replace", s.manifest)
}

func (s *Source) apply(ctx context.Context, manifest string) error {
	return s.withFile(ctx, "apply", manifest)
}

// withFile runs a kubectl command on a manifest in the source's namespace.
func (s *Source) withFile(ctx context.Context, verb, manifest string) error {
	file, err := os.CreateTemp("", "quorate-source-*.yaml")
	if err != nil {
		return fmt.Errorf("apply a manifest: %w", err)
	}
	defer func() { _ = os.Remove(file.Name()) }()
	if err := errors.Join(failure(file.WriteString(manifest)), file.Close()); err != nil {
		return fmt.Errorf("apply a manifest: %w", err)
	}
	return failure(s.kubectl(ctx, verb, "-f", file.Name()))
}
