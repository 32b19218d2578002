//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
)

// The DNS cache is set for all tests, so this one is not parallel.
func TestRollout_DNSCacheCutsNoMemberOff(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	w.cacheDNS(30)
	writer := c.write()
	for round := range 2 {
		before, start, pauses := c.incarnations(), time.Now(), c.measurePauses()
		c.edit(restartedAt(start.Format(time.RFC3339)))
		waited := false
		c.await("waiting until the restart is over", func(obj *v1alpha1.EtcdCluster) string {
			waited = waited || framework.Mentions(obj, v1alpha1.ConditionReady, "must connect to each other") == ""
			return framework.Ready(obj)
		})
		c.ready()
		c.remade(before, true, true)
		longest := pauses()
		t.Logf("restart %d took %s and waited for a link: %t; longest write pause of each Ready member: %v", round+1,
			time.Since(start).Round(time.Second), waited, longest)
		for member, pause := range longest {
			if pause > tolerable {
				t.Errorf("%s was Ready but accepted no write for %s, want at most %s", member, pause, tolerable)
			}
		}
	}
	writer.nothingLost()
	writer.gapAtMost(tolerable)
}

// cacheDNS makes the DNS of the local Kubernetes cache answers for so many seconds until the test ends.
func (w *world) cacheDNS(seconds int) {
	w.t.Helper()
	former := w.kubectl("--namespace=kube-system", "get", "daemonset", "coredns", "--output",
		`jsonpath={.spec.template.metadata.annotations.quorate\.dev/dns-cache}`)
	set := func(value string) {
		_, err := w.Run(context.WithoutCancel(w.ctx), w.Tool("up", "--etcd=default", "--dns-cache="+value)...)
		w.must(err)
	}
	w.t.Cleanup(func() { set(strings.TrimSpace(former)) })
	set(fmt.Sprint(seconds))
}

// measurePauses writes through each member while its Pod is Ready. The function that it returns stops that, and gives
// the longest time for which each member accepted no write.
func (c *cluster) measurePauses() func() map[string]time.Duration {
	ctx, stop := context.WithCancel(c.ctx)
	members := c.get().Status.Members
	pauses := make([]time.Duration, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			for last := time.Now(); ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
				ready, err := c.putThrough(ctx, m.Name)
				if ready {
					pauses[i] = max(pauses[i], time.Since(last))
				}
				if !ready || err == nil {
					last = time.Now()
				}
			}
		})
	}
	return func() map[string]time.Duration {
		stop()
		wg.Wait()
		longest := map[string]time.Duration{}
		for i, m := range members {
			longest[m.Name] = pauses[i].Round(10 * time.Millisecond)
		}
		return longest
	}
}

// putThrough writes a key through the member if its Pod is Ready.
func (c *cluster) putThrough(ctx context.Context, member string) (ready bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	pod := &corev1.Pod{}
	if c.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: member}, pod) != nil || !framework.PodReady(pod) || pod.DeletionTimestamp != nil {
		return false, nil
	}
	etcd, err := c.members.ClientOf(ctx, pod)
	if err == nil {
		_, err = etcd.Put(ctx, "/pause/"+member, "x")
	}
	return true, err
}

func TestPlacement_MajorityOnOneNodeReportedAndPrevented(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	spread := w.create("spread", spec(3, template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{{
			TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, MinDomains: new(int32(3)), WhenUnsatisfiable: corev1.DoNotSchedule,
		}}}
	})))
	if q := spread.ready().Status.Quorum; q.MajorityNode != nil || q.MajorityZone != nil {
		t.Errorf("the status reports a majority in node %q and zone %q, want none", ptr.Deref(q.MajorityNode, ""), ptr.Deref(q.MajorityZone, ""))
	}
	node := spread.pod("spread-0").Spec.NodeName
	c := w.create("demo", spec(3, template(func(t *v1alpha1.PodTemplate) {
		t.Spec = &v1alpha1.PodSpec{NodeSelector: map[string]string{corev1.LabelHostname: node}}
	})))
	obj := c.ready()
	if q := obj.Status.Quorum; ptr.Deref(q.MajorityNode, "") != node || q.MajorityZone == nil {
		t.Errorf("the status reports node %q and zone %q, want %s and its zone", ptr.Deref(q.MajorityNode, ""), ptr.Deref(q.MajorityZone, ""), node)
	}
	c.await("waiting for the warning", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionProgressing, "share node "+node)
	})
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	if got := w.atRestFor(25 * time.Second); len(got) > 0 {
		t.Errorf("the operator wrote %d times at rest, want never: %v", len(got), got)
	}
}

func TestAuth_EnabledByHandReportedWithWorkingAdvice(t *testing.T) {
	t.Parallel()
	for name, fix := range map[string]func(*cluster){
		"disable it": func(c *cluster) { c.etcdctl("demo-0", "--user=root:secret", "auth", "disable") },
		"create the user": func(c *cluster) {
			c.etcdctl("demo-0", "--user=root:secret", "user", "add", "client", "--no-password")
			c.etcdctl("demo-0", "--user=root:secret", "user", "grant-role", "client", "root")
		},
		"let the operator manage it": func(c *cluster) {
			c.edit(func(s *v1alpha1.EtcdClusterSpec) {
				s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("demo", spec(1))
			c.ready()
			d := c.fill()
			c.switchAuthOn()
			start := time.Now()
			obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonAuthEnabledManually)
			t.Logf("reported after %s: %s", time.Since(start).Round(time.Second), framework.ShortStatus(obj))
			c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonAuthEnabledManually)
			fix(c)
			c.ready()
			c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
			c.holds(d)
		})
	}
}

func TestCertManager_MissingIssuerReportedAndSwitchToRSA(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.installCertManager()
	c := w.create("demo", spec(1, withTLS(mode(v1alpha1.TLSCertManager), func(s *v1alpha1.TLSSpec) {
		s.CertManager = &v1alpha1.CertManagerTLS{
			PeerIssuer: v1alpha1.IssuerReference{Name: peerIssuer}, ClientIssuer: v1alpha1.IssuerReference{Name: clientIssuer},
		}
	})))
	obj := c.await("waiting until the status names the missing issuer", func(obj *v1alpha1.EtcdCluster) string {
		return framework.Mentions(obj, v1alpha1.ConditionReady, `"`+peerIssuer+`" not found`)
	})
	t.Log(framework.ShortStatus(obj))
	w.issuer(peerIssuer)
	w.issuer(clientIssuer)
	c.certificatesValid()
	processes := c.processes()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.CertManager.Algorithm = new(v1alpha1.KeyRSA) })
	for _, name := range state.CertificateNames() {
		c.eventually("waiting for an RSA key in the certificate "+string(name), settle, func(context.Context) string {
			key := c.secret(certs.CertificateSecretName(c.key.Name, name)).Data[corev1.TLSPrivateKeyKey]
			if kind, err := pki.KeyKindOf(pki.Pair{Key: key}); err != nil || !kind.RSA {
				return fmt.Sprintf("it is %+v (%v)", kind, err)
			}
			return ""
		})
	}
	c.certificatesValid()
	c.holds(c.fill())
	c.sameProcesses(processes)
}
