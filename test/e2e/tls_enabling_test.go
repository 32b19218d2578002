//go:build e2e

package e2e

import (
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
)

func plainClients(accepted bool) func(*v1alpha1.TLSSpec) {
	return func(s *v1alpha1.TLSSpec) { s.PlainClients = &accepted }
}

func TestEnableTLS_WhileServing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(3, withTLS(mode(v1alpha1.TLSDisabled))))
	before := c.ready()
	ids := c.ids()
	w.archive("demo", w.archiveVolume(), nil)

	// This client never gets a certificate.
	plain := *c
	plain.members = w.MembersInPlainText(c.key)
	t.Cleanup(plain.members.Close)
	old, began := plain.write(), time.Now()
	c.edit(withTLS(mode(v1alpha1.TLSManaged), plainClients(true)))
	c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonEnablingTLS)
	c.usesTLS()
	t.Logf("from plain text to TLS in %s, with a writer on http", time.Since(began).Round(time.Second))
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonPlainTextOpen)
	old.continues()
	record := old.nothingLost()
	old.gapAtMost(tolerable)
	c.sameCluster(before)
	c.sameMembers(ids)

	moved := c.write()
	c.edit(withTLS(plainClients(false)))
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	c.ready()
	plainTextIsTurnedAway(t, c)
	moved.continues()
	moved.nothingLost()
	moved.gapAtMost(tolerable)
	c.holds(data{old.writer.Prefix(), record.Acknowledged})

	last := c.fill()
	w.archived("demo")
	again := w.create("again", spec(1, func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore = &v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}}
	}))
	again.ready()
	again.holds(data{old.writer.Prefix(), record.Acknowledged})
	again.holds(last)
}

// The only member must restart before it can be joined, and authentication must wait until it has certificates.
func TestEnableTLS_WithScaleUpAndAuth(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, version(releases.Etcd35), withTLS(mode(v1alpha1.TLSDisabled))))
	before := c.ready()
	d := c.fill()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.TLS, s.Replicas = nil, new(int32(3))
		s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
	})
	c.usesTLS()
	plainTextIsTurnedAway(t, c)
	c.holds(d)

	// The cluster ID still derives from the http URLs, and the members must start without etcd's member list.
	c.kubectl("delete", "configmap", metadata.LatchName("demo"))
	old := c.pod("demo-0")
	c.must(c.Client.DeleteAllOf(c.ctx, &corev1.Pod{}, client.InNamespace(c.namespace), client.GracePeriodSeconds(1),
		client.MatchingLabels(metadata.Selector("demo"))))
	c.replaced(old)
	c.usesTLS()
	c.sameCluster(before)
	c.holds(d)
}

func TestEnableTLS_EphemeralMembersReplaced(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, version(releases.Etcd37), withTLS(mode(v1alpha1.TLSDisabled)),
		func(s *v1alpha1.EtcdClusterSpec) {
			s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
		}))
	before := c.ready()
	w := c.write()
	c.edit(withTLS(mode(v1alpha1.TLSManaged)))
	c.usesTLS()
	w.continues()
	w.nothingLost()
	c.sameCluster(before)
}

// usesTLS waits until the cluster is Ready, and checks that no URL and no peer listener is left in plain text.
func (c *cluster) usesTLS() {
	c.t.Helper()
	obj := c.certificatesValid()
	list, err := c.members.Listed(c.ctx)
	c.must(err)
	urls := obj.Status.Endpoints
	for _, m := range list.Members {
		urls = append(append(urls, m.PeerURLs...), m.ClientURLs...)
	}
	for _, url := range urls {
		if !strings.HasPrefix(url, "https://") {
			c.t.Errorf("the cluster is Ready, but has the URL %s", url)
		}
	}
	c.everyMember(func(member string) {
		address, _ := c.address(member, metadata.PeerPort)
		if code, body, err := framework.PlainHTTP(c.ctx, "GET", "http://"+address+"/members", nil); err == nil && code == http.StatusOK {
			c.t.Errorf("%s answers peers in plain text: %s", member, body)
		}
	})
}
