//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
)

// shutdownMessage is what etcd logs when it receives a signal to stop.
const shutdownMessage = "received signal; shutting down"

// stops follows when members stop, and which of them leads.
func (c *cluster) stops() *framework.Log {
	c.t.Helper()
	stops := c.members.Log(c.ctx, append(framework.RoleChanges, shutdownMessage)...)
	c.t.Cleanup(stops.Stop)
	return stops
}

// rolled checks that each of three members was restarted at most this many times, and never as the leader. A member
// without a Pod when the trusted CAs change needs one restart less, because it starts with the new ones.
func (c *cluster) rolled(stops *framework.Log, times int) {
	c.t.Helper()
	restarts := stops.Processes() - 3
	if most := 3 * times; restarts > most {
		c.broken("there were %d restarts, want at most %d: each member %d times", restarts, most, times)
	}
	if followed, led := framework.WhileLeading(stops.Lines(), shutdownMessage); followed == 0 || led > 0 {
		c.t.Errorf("%d members were stopped as followers and %d as leaders, want no leader:\n%s", followed, led,
			strings.Join(stops.Lines(), "\n"))
	}
}

// credentials are the certificates of a client and a member at one time, and the signing CAs.
type credentials struct {
	client, peer framework.Identity
	cas          map[state.Side]string
}

func (c *cluster) credentials() credentials {
	c.t.Helper()
	return credentials{
		client: c.identity(state.ClientCertificate), peer: c.identity(state.PeerCertificate),
		cas: map[state.Side]string{
			state.ClientSide: c.signingCA(state.ClientSide), state.PeerSide: c.signingCA(state.PeerSide),
		},
	}
}

// signingCA returns the fingerprint of the CA that signs for the side.
func (c *cluster) signingCA(side state.Side) string {
	c.t.Helper()
	certificate, err := pki.ParseCertificate(c.secret(certs.CAName(c.key.Name, side)).Data[corev1.TLSCertKey])
	c.must(err)
	return pki.Fingerprint(certificate)
}

// sameCA checks that the signing CA has not changed yet.
func (c *cluster) sameCA(old credentials, side state.Side) {
	c.t.Helper()
	if got := c.signingCA(side); got != old.cas[side] {
		c.t.Errorf("the %s CA that signs is %.16s, want %.16s as before", side, got, old.cas[side])
	}
}

// pending waits until the status reports that the rotation waits for this.
func (c *cluster) pending(what string) {
	c.t.Helper()
	c.await("waiting until the status reports "+what, func(obj *v1alpha1.EtcdCluster) string {
		for _, kind := range []string{v1alpha1.ConditionCertificatesValid, v1alpha1.ConditionProgressing} {
			status := metav1.ConditionTrue
			if differs := framework.HasCondition(obj, kind, status, v1alpha1.ReasonRotatingCA); differs != "" {
				return differs
			}
		}
		if status := framework.ShortStatus(obj); !strings.Contains(status, what) {
			return "it does not yet: " + status
		}
		return ""
	})
}

// mustLoad waits until status.tls.clientsMustLoad changes.
func (c *cluster) mustLoad(before string) string {
	c.t.Helper()
	obj := c.await("waiting until clients must load the client Secret", func(obj *v1alpha1.EtcdCluster) string {
		if obj.Status.TLS == nil || ptr.Deref(obj.Status.TLS.ClientsMustLoad, before) == before {
			return "status.tls.clientsMustLoad is as before: " + framework.ShortStatus(obj)
		}
		return ""
	})
	return *obj.Status.TLS.ClientsMustLoad
}

// acknowledge confirms what all clients have loaded.
func (c *cluster) acknowledge(loaded string) {
	c.t.Helper()
	c.kubectl("annotate", "--overwrite", "etcd", c.key.Name, v1alpha1.AnnotationClientsLoaded+"="+loaded)
}

// waitsFor checks that the rotation does not continue without an acknowledgment, or with a wrong one: it still waits
// after the operator has applied a later spec change.
func (c *cluster) waitsFor(load string) {
	c.t.Helper()
	c.acknowledge("something-else")
	cas := []string{c.signingCA(state.PeerSide), c.signingCA(state.ClientSide)}
	const annotation = "example.com/seen"
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Annotations: map[string]string{annotation: load}}
	})
	c.eventually("waiting until a spec change is applied", settle, func(ctx context.Context) string {
		svc := c.service(metadata.ClientServiceName(c.key.Name))
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(svc), svc); err != nil {
			return err.Error()
		}
		if svc.Annotations[annotation] != load {
			return "the client Service is as before"
		}
		return ""
	})
	obj := c.await("waiting until the status reflects the changed spec", func(obj *v1alpha1.EtcdCluster) string {
		return framework.HasCondition(obj, v1alpha1.ConditionProgressing, metav1.ConditionTrue, v1alpha1.ReasonRotatingCA)
	})
	if got := ptr.Deref(obj.Status.TLS.ClientsMustLoad, ""); got != load {
		c.t.Errorf("clients must load %q, want %q as before: it was not acknowledged", got, load)
	}
	if got := []string{c.signingCA(state.PeerSide), c.signingCA(state.ClientSide)}; !slices.Equal(got, cas) {
		c.t.Errorf("the rotation continued although it had to wait: the signing CAs are %.16s, and were %.16s", got, cas)
	}
}

// trusts checks that every member and the client Secret trust this many client CAs.
func (c *cluster) trusts(want int) {
	c.t.Helper()
	pods, err := c.members.Pods(c.ctx)
	c.must(err)
	for _, p := range pods {
		cm := &corev1.ConfigMap{}
		c.must(c.Client.Get(c.ctx, client.ObjectKey{Namespace: c.namespace, Name: trustOf(&p)}, cm))
		for key, pem := range cm.Data {
			bundle, err := pki.ParseBundle([]byte(pem))
			if err == nil && len(bundle.Certificates()) != want {
				c.t.Errorf("%s trusts in %s %v, want %d CAs", p.Name, key, bundle, want)
			}
		}
	}
	bundle, err := pki.ParseBundle(c.secret(certs.ClientSecretName(c.key.Name)).Data["ca.crt"])
	c.must(err)
	if len(bundle.Certificates()) != want {
		c.t.Errorf("the client Secret holds %v, want %d CAs", bundle, want)
	}
}

// trustOf is the ConfigMap of CAs that the Pod mounts.
func trustOf(pod *corev1.Pod) string {
	for _, v := range pod.Spec.Volumes {
		if v.ConfigMap != nil {
			return v.ConfigMap.Name
		}
	}
	return ""
}

// getsIn waits until every member accepts the client.
func (c *cluster) getsIn(client framework.Identity) {
	c.t.Helper()
	client.Roots = nil // only the members' verdict on the client matters here
	c.eventually("waiting until every member accepts a client", settle, func(ctx context.Context) string {
		pods, err := c.members.Pods(ctx)
		if err != nil {
			return err.Error()
		}
		for _, p := range pods {
			address, stop, err := c.Reach(ctx, &p, metadata.ClientPort)
			if err != nil {
				return err.Error()
			}
			defer stop()
			if err := client.Use(ctx, address, c.host(p.Name), "/gets-in"); err != nil {
				return fmt.Sprintf("%s: %v", p.Name, err)
			}
		}
		return ""
	})
}

// rotated waits until the rotation is over, and checks that members and clients use and trust only the new CAs.
func (c *cluster) rotated(old credentials) {
	c.t.Helper()
	c.await("waiting until the rotation is over", func(obj *v1alpha1.EtcdCluster) string {
		for side, before := range old.cas {
			if c.signingCA(side) == before {
				return fmt.Sprintf("the %s CA is as before: %s", side, framework.ShortStatus(obj))
			}
		}
		if obj.Status.TLS == nil || obj.Status.TLS.ClientsMustLoad != nil {
			return "clients must still load something: " + framework.ShortStatus(obj)
		}
		return framework.HasCondition(obj, v1alpha1.ConditionCertificatesValid, metav1.ConditionTrue,
			v1alpha1.ReasonCertificatesValid)
	})
	c.certificatesValid()
	c.served()
	c.trusts(1)
	c.onlyTrust()
	c.getsIn(c.identity(state.ClientCertificate))
}

// shutOut checks that the old certificates are rejected.
func (c *cluster) shutOut(old credentials) {
	c.t.Helper()
	c.turnedAway(c.t, metadata.ClientPort, map[string]framework.Identity{"a client with an old certificate": old.client})
	c.turnedAway(c.t, metadata.PeerPort, map[string]framework.Identity{"a member with an old certificate": old.peer})
}

// onlyTrust waits until the only ConfigMaps of CAs left are those that Pods mount.
func (c *cluster) onlyTrust() {
	c.t.Helper()
	c.eventually("waiting until former ConfigMaps of CAs are gone", settle, func(ctx context.Context) string {
		var list corev1.ConfigMapList
		if err := c.Client.List(ctx, &list, client.InNamespace(c.namespace), client.MatchingLabels{
			metadata.LabelCluster: c.key.Name, metadata.ComponentLabel: metadata.ComponentTrust,
		}); err != nil {
			return err.Error()
		}
		pods, err := c.members.Pods(ctx)
		if err != nil {
			return err.Error()
		}
		mounted := map[string]bool{}
		for _, p := range pods {
			mounted[trustOf(&p)] = true
		}
		got, err := names(&list)
		if err != nil {
			return err.Error()
		}
		if want := slices.Sorted(maps.Keys(mounted)); !slices.Equal(got, want) {
			return fmt.Sprintf("they are %v, but Pods mount %v", got, want)
		}
		return ""
	})
}
