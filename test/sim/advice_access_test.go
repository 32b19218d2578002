package sim

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/etcdmodel"
	"github.com/quorate/quorate/test/kubetest"
)

func TestAdvice_ClientsMustReloadCA(t *testing.T) {
	w := atRestWith(t, 1, func(s *v1alpha1.EtcdClusterSpec) { s.TLS = &v1alpha1.TLSSpec{} })
	w.askForRotation()
	w.follow(advice.Follows(t, reasons.ConfirmClientsReloaded), func(string) {
		w.await("the end of the rotation", func() bool { return !w.user.acknowledge() && w.unsettled() == "" })
	}, advice.Follows(t, reasons.ClientsMustReload.Action), advice.Follows(t, reasons.RestartClients))
}

func TestAdvice_InvalidRenewalRequest(t *testing.T) {
	w := atRestWith(t, 1, managedTLS)
	w.annotate(v1alpha1.AnnotationRenewCertificates, "now")
	w.follow(advice.Follows(t, reasons.CorrectTimestamp), func(text string) {
		w.annotate(v1alpha1.AnnotationRenewCertificates, regexp.MustCompile(`such as (\S+),`).FindStringSubmatch(text)[1])
	})
}

func TestAdvice_BackToPlainText(t *testing.T) {
	w := atRestWith(t, 1, managedTLS)
	w.deleteCluster(orphan)
	w.apply(1)
	w.follow(advice.Follows(t, reasons.ChangeTLSMode), w.editing(managedTLS))
}

// loseTrust deletes the peer CA and all that it could be rebuilt from, and returns the objects.
func (w *advised) loseTrust() []client.Object {
	lost := []client.Object{
		existing[*corev1.Secret](w, certs.CAName(clusterName, state.PeerSide)), w.trusts()[0],
		existing[*corev1.Secret](w, certs.CertificateSecretName(clusterName, state.PeerCertificate)),
	}
	for _, obj := range lost {
		w.store.drop(refOf(obj))
	}
	w.restart(0)
	return lost
}

func TestAdvice_TrustLost(t *testing.T) {
	t.Run("and restored", func(t *testing.T) {
		w := atRestWith(t, 1, managedTLS)
		lost := w.loseTrust()
		w.follow(advice.Follows(t, reasons.RestoreCAs), func(string) {
			for _, obj := range lost {
				w.putBack(obj)
			}
		})
	})
	t.Run("while a node is cordoned", func(t *testing.T) {
		w := atRestWith(t, 3, managedTLS)
		node := w.pod("demo-1").Spec.NodeName
		w.kube.cordon(node, true)
		w.loseTrust()
		first := advice.Follows(t, reasons.AwaitJointRestart)
		w.asks(first)
		w.kube.cordon(node, false)
		w.follow(advice.Follows(t, reasons.DeleteAllPods), func(string) { w.deletePods("demo-0", "demo-1", "demo-2") })
		w.recovers(first)
	})
}

func TestAdvice_CertificateLostWithKeyOfCA(t *testing.T) {
	w := atRestWith(t, 1, managedTLS)
	peer := existing[*corev1.Secret](w, certs.CertificateSecretName(clusterName, state.PeerCertificate))
	w.damageSecret(certs.CAName(clusterName, state.PeerSide), 1)
	w.store.drop(refOf(peer))
	w.restart(0)
	w.follow(advice.Follows(t, reasons.RestoreCASecret), func(string) { w.putBack(peer) })
}

// issuer stands for cert-manager, or for the tool that fills the Secrets of tls.mode Secrets.
type issuer struct {
	*kubetest.TLS

	w *advised
}

// issuedBy has a new cluster whose certificates come from outside. None has been issued yet.
func issuedBy(t *testing.T, mode v1alpha1.TLSMode) (*advised, issuer) {
	t.Helper()
	w := newCluster(t, func(s *v1alpha1.EtcdClusterSpec) {
		s.TLS = kubetest.Cluster(mode).Spec.TLS
		s.TLS.ClientGrace = &metav1.Duration{}
	})
	return w, issuer{kubetest.NewTLS(t, w.cluster(), w.now), w}
}

// issue puts new certificates into these source Secrets, or into all.
func (i issuer) issue(names ...state.CertificateName) {
	if names == nil {
		names = state.CertificateNames()
	}
	for _, name := range names {
		i.put(name, i.Issue(name, i.w.now))
	}
}

func (i issuer) put(name state.CertificateName, pair pki.Pair) {
	i.w.store.put(i.Source(certs.SourceSecretName(i.Cluster, name), pair, i.CAs[name.Side()]))
}

// nearlyExpired issues a peer certificate that has a tenth of its lifetime left.
func (i issuer) nearlyExpired() {
	request := certs.CertificateRequest(i.Cluster, state.PeerCertificate, nil, 0)
	request.Lifetime = 24 * time.Hour
	i.put(state.PeerCertificate, pkitest.Issue(i.w.t, i.CAs[state.PeerSide], request, i.w.now))
	i.w.rest()
	i.w.sleepUntil(i.w.now.Add(22 * time.Hour))
}

func TestAdvice_CertificatesNotIssued(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSSecrets)
	w.follow(advice.Follows(t, reasons.CertificateProblem.Action), func(string) { i.issue() })
}

func TestAdvice_CertificateNotRenewed(t *testing.T) {
	expiring := func(t *testing.T, mode v1alpha1.TLSMode) (*advised, func(string)) {
		w, i := issuedBy(t, mode)
		i.issue()
		i.nearlyExpired()
		return w, func(string) { i.issue(state.PeerCertificate) }
	}
	t.Run("by its owner", func(t *testing.T) {
		w, renew := expiring(t, v1alpha1.TLSSecrets)
		w.follow(advice.Follows(t, reasons.ReplaceCertificate), renew)
	})
	t.Run("by cert-manager", func(t *testing.T) {
		w, renew := expiring(t, v1alpha1.TLSCertManager)
		w.follow(advice.Follows(t, reasons.CheckCertManager), renew)
	})
	t.Run("by cert-manager, which says why", func(t *testing.T) {
		w, renew := expiring(t, v1alpha1.TLSCertManager)
		modify(w, "demo-peer", func(certificate *unstructured.Unstructured) {
			certificate.Object["status"] = map[string]any{"conditions": []any{
				map[string]any{"type": "Issuing", "status": "False", "message": "the issuer is not ready"},
			}}
		})
		w.follow(advice.Follows(t, reasons.FixRenewal), renew)
	})
}

func TestAdvice_IssuerHasNewCA(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSCertManager)
	i.issue()
	w.rest()
	w.always(func() { // cert-manager issues a certificate whose Secret is missing
		for _, name := range state.CertificateNames() {
			if _, exists := get[*corev1.Secret](w.store, namespace, certs.SourceSecretName(i.Cluster, name)); !exists {
				i.issue(name)
			}
		}
	})
	i.CAs[state.ClientSide] = pkitest.CA(t, "next", w.now)
	i.issue(state.ServerCertificate)
	w.follow(advice.Follows(t, reasons.ReissueCertificates), func(text string) {
		_, names, _ := strings.Cut(text, "delete the Secrets ")
		for name := range strings.SplitSeq(names, ", ") {
			deleteNamed(w.world, "Secret", name)
		}
	})
}

func TestAdvice_OperatorLockedOut(t *testing.T) {
	letIn := func(w *advised) func(string) { return func(string) { w.etcd.Operator = etcdmodel.Root } }
	t.Run("in plain text", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.etcd.Operator = etcdmodel.Nameless
		w.follow(advice.Follows(t, reasons.DisableAuthentication), letIn(w))
	})
	t.Run("with a name", func(t *testing.T) {
		w := atRestWith(t, 1, managedTLS)
		w.etcd.Operator = etcdmodel.Ordinary
		w.follow(advice.Follows(t, reasons.GrantRootRole), letIn(w))
	})
	t.Run("without a name", func(t *testing.T) {
		w, i := issuedBy(t, v1alpha1.TLSSecrets)
		i.issue()
		request := certs.CertificateRequest(i.Cluster, state.OperatorCertificate, nil, 0)
		request.CommonName, request.Organization = "", "example"
		i.put(state.OperatorCertificate, pkitest.Issue(t, i.CAs[state.ClientSide], request, w.now))
		w.rest()
		w.etcd.Operator = etcdmodel.Nameless
		w.follow(advice.Follows(t, reasons.GiveOperatorCertificate), func(text string) {
			i.issue(state.OperatorCertificate)
			letIn(w)(text)
		})
	})
}

func TestAdvice_AuthenticationEnabledByHand(t *testing.T) {
	w := atRestWith(t, 1, managedTLS)
	w.admitTenants()
	users := w.tenants.users(w.formed)
	users.Users[permissions.Root], users.Enabled = []string{permissions.Root}, true
	w.follow(advice.Follows(t, reasons.ManageAuthentication), func(string) { w.setAuthentication(true) })
}

func TestAdvice_PlainTextOpen(t *testing.T) {
	w := atRestWith(t, 3, managedTLS, func(s *v1alpha1.EtcdClusterSpec) { s.TLS.PlainClients = new(true) })
	w.showsAuthenticationOff = true
	rollout := advice.Follows(t, reasons.AwaitHTTPClosed)
	w.follow(advice.Follows(t, reasons.PlainTextOpen.Action), func(string) {
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.PlainClients = nil })
		w.asks(rollout)
	})
	w.recovers(rollout)
}

// withUsers is a cluster that admits EtcdUsers from the namespaces web and shop.
func withUsers(t *testing.T, authentication bool, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, 1, append([]specEdit{managedTLS}, edits...)...)
	w.admitTenants()
	w.setAuthentication(authentication)
	w.rest()
	return w
}

// followsUser creates an EtcdUser in the namespace web, and follows its status from now on.
func (w *advised) followsUser(prefixes ...v1alpha1.KeyPrefix) {
	w.requests(prefixes...)
	w.subject = func() runtime.Object {
		u, _ := get[*v1alpha1.EtcdUser](w.store, "web", "app")
		return u
	}
}

// requests sets the prefixes of the EtcdUser in the namespace web.
func (w *advised) requests(prefixes ...v1alpha1.KeyPrefix) {
	var list []v1alpha1.Permission
	for _, prefix := range prefixes {
		list = append(list, v1alpha1.Permission{Prefix: prefix, Access: v1alpha1.AccessReadWrite})
	}
	w.applyUser("web", list)
}

func (w *advised) permits(prefixes ...v1alpha1.KeyPrefix) {
	w.allow("web", v1alpha1.UserAccess{Namespaces: []string{"web"}, Prefixes: prefixes})
}

// deleteUserByHand is etcdctl user delete.
func (w *advised) deleteUserByHand(text string) {
	w.tenants.users(w.formed).Apply(permissions.Change{Kind: permissions.DeleteUser, User: w.named(text, "user delete ")})
}

func (w *advised) addUserByHand(name string) {
	w.tenants.users(w.formed).Apply(permissions.Change{Kind: permissions.AddUser, User: name})
}

func TestAdvice_UserNotPermitted(t *testing.T) {
	t.Run("without authentication", func(t *testing.T) {
		w := withUsers(t, false)
		w.followsUser("/a/")
		w.follow(advice.Follows(t, reasons.EnableAuthenticationOrDelete), func(string) { w.setAuthentication(true) })
	})
	t.Run("for a part of its prefixes", func(t *testing.T) {
		w := withUsers(t, false)
		w.permits("/a/")
		w.followsUser("/a/", "/b/")
		first := advice.Follows(t, reasons.EnableAuthenticationOrAllow)
		w.asks(first)
		w.setAuthentication(true)
		w.follow(advice.Follows(t, reasons.RequestFewerPermissions), func(string) { w.requests("/a/") })
		w.recovers(first)
	})
	t.Run("because etcd has a user with its name", func(t *testing.T) {
		w := withUsers(t, true)
		w.addUserByHand("web.app")
		w.followsUser("/a/")
		w.follow(advice.Follows(t, reasons.RenameUser), w.deleteUserByHand)
	})
	t.Run("on a release with a bypass", func(t *testing.T) {
		w := withUsers(t, true, release("3.5.35"))
		w.followsUser("/a/")
		w.follow(advice.Follows(t, reasons.UpgradeClusterForUser), func(text string) { w.edit(release(w.named(text, "demo to "))) })
	})
}

func TestAdvice_ReleaseWithBypass(t *testing.T) {
	w := withUsers(t, true, release("3.5.35"))
	rollout := advice.Follows(t, reasons.AwaitUpgrade)
	w.follow(advice.Follows(t, reasons.UpgradeToPatch), func(text string) {
		w.edit(release(w.named(text, `"version":"`)))
		w.asks(rollout)
	})
	w.recovers(rollout)
}

func TestAdvice_PrefixNotEnforced(t *testing.T) {
	w := withUsers(t, true, release("3.6.17"))
	if waits := w.cluster().Status.Waits; len(waits) > 0 {
		t.Fatalf("a cluster without restricted users has the waits %v", waits)
	}
	w.requests("/a/")
	w.follow(advice.Follows(t, reasons.UpgradeToPatch), func(text string) {
		status := w.cluster().Status
		if *status.Version != "3.6.17" || status.Users != nil || slices.ContainsFunc(status.Waits, reasons.HoldsUp) {
			t.Errorf("the warning has upgraded, refused or held up something: %s", describeStatus(w.cluster()))
		}
		w.edit(release(w.named(text, `"version":"`)))
	})
}

func TestAdvice_AuthenticationNotEnabled(t *testing.T) {
	t.Run("because of a user that was added by hand", func(t *testing.T) {
		w := withUsers(t, false)
		w.addUserByHand(permissions.Client)
		w.setAuthentication(true)
		w.follow(advice.Follows(t, reasons.DeleteOperatorUser), w.deleteUserByHand)
	})
	t.Run("because the user client would keep its permissions", func(t *testing.T) {
		w := withUsers(t, false)
		w.addUserByHand(permissions.Client)
		w.setAuthentication(true)
		w.tolerate("a certificate of client can") // as the status says
		w.editAccess("NoRights", func(s *v1alpha1.AccessSpec) { s.ClientSecret = new(v1alpha1.ClientSecretNoRights) })
		w.follow(advice.Follows(t, reasons.DeleteClientUser), w.deleteUserByHand)
	})
	t.Run("because of the JSON gateway", func(t *testing.T) {
		w := withUsers(t, false, inEtcd(func(o *v1alpha1.EtcdOptions) {
			o.ExtraArgs = []v1alpha1.ExtraArg{{Name: metadata.FlagGateway, Value: "true"}}
		}))
		w.setAuthentication(true)
		w.follow(advice.Follows(t, reasons.GiveGatewayClientsPasswords), func(string) {
			w.editAccess("passwords", func(s *v1alpha1.AccessSpec) { s.GatewayClientsHavePasswords = new(true) })
		})
	})
	t.Run("because its Secret is rejected", func(t *testing.T) {
		w := withUsers(t, false)
		forbid(w, "exceeded quota: team, requested: secrets=1, used: secrets=6, limited: secrets=6", func(*corev1.Secret) bool { return true })
		w.setAuthentication(true)
		w.follow(advice.Follows(t, reasons.UsersNotWritten.Action), w.clearObstacles)
	})
}

func TestAdvice_AuthenticationNotDisabled(t *testing.T) {
	w := withUsers(t, true)
	w.requests("/a/")
	w.steps(8)
	w.setAuthentication(false)
	first := advice.Follows(t, reasons.DeleteTenants)
	w.asks(first)
	w.deleteUser("web")
	w.follow(advice.Follows(t, reasons.RotateCAs), func(string) { w.askForRotation() })
	w.recovers(first)
}

func TestAdvice_AuthenticationNotDisabledWithCertManager(t *testing.T) {
	w, i := issuedBy(t, v1alpha1.TLSCertManager)
	i.issue()
	w.rest()
	w.admitTenants()
	w.setAuthentication(true)
	w.requests("/a/")
	w.steps(8)
	w.deleteUser("web")
	w.setAuthentication(false)
	w.follow(advice.Follows(t, reasons.GiveIssuerNewCA), func(string) {
		i.CAs[state.ClientSide] = pkitest.CA(t, "next", w.now)
		i.issue()
	})
}

func TestAdvice_UserHoldsRotation(t *testing.T) {
	w := withUsers(t, false)
	w.requests()
	w.steps(8)
	w.tenants.stuck["web.app"] = true
	w.askForRotation()
	w.follow(advice.Follows(t, reasons.UsersHoldRotation.Action), func(string) { w.deleteUser("web") })
}
