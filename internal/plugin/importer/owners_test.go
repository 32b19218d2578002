package importer

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestTranslate_WarnsOfClassOfSameRelease(t *testing.T) {
	t.Parallel()
	for owner, want := range map[string]bool{"Helm release shop": true, "Helm release storage": false, "": false} {
		s := sample(t, "bitnami")
		metav1.SetMetaDataAnnotation(&s.StatefulSet.ObjectMeta, metadata.HelmRelease, "shop")
		s.StatefulSet.Spec.VolumeClaimTemplates[0].Spec.StorageClassName = new("localpv")
		if s.Shared()["StorageClass localpv"].GetName() != "localpv" {
			t.Fatalf("the plugin would read %v", s.Shared())
		}
		s.Managers = map[string]string{"StorageClass localpv": owner}
		if _, manifest := translated(t, s, ""); strings.Contains(manifest, "need StorageClass localpv") != want {
			t.Errorf("owned by %q:\n%s", owner, manifest)
		}
	}
}

func TestWarnings_OnlyAnOperatorsSourceIsDetached(t *testing.T) {
	t.Parallel()
	ofArgoCD := ownedPod("a", "", "", "", "")
	ofArgoCD.OwnerReferences = nil
	ofArgoCD.Labels = map[string]string{"argocd.argoproj.io/instance": "shop"}
	for name, row := range map[string]struct {
		pod  corev1.Pod
		want bool
	}{
		"an operator's Pod": {ownedPod("a", "operator.etcd.io/v1alpha1", "EtcdMember", "a", ""), true},
		"a static Pod":      {ownedPod("a", "v1", "Node", "control-plane", ""), false},
		"a Pod from Git":    {ofArgoCD, false},
	} {
		text := strings.Join(PodWarnings([]corev1.Pod{row.pod}), "\n")
		if !strings.Contains(text, "is managed by") || strings.Contains(text, reasons.DetachSteps) != row.want {
			t.Errorf("%s has the warnings:\n%s", name, text)
		}
	}
}

func TestTranslate_WarnsOfStatefulSetsOperator(t *testing.T) {
	t.Parallel()
	s := sample(t, "bitnami")
	s.StatefulSet.OwnerReferences = ownedPod("a", "druid.gardener.cloud/v1alpha1", "Etcd", "main", "").OwnerReferences
	if _, manifest := translated(t, s, ""); !strings.Contains(manifest, "#detach-a-source-from-its-operator") {
		t.Errorf("no warning says how to detach the source:\n%s", manifest)
	}
}

func TestTranslate_PrefersClientCertificate(t *testing.T) {
	t.Parallel()
	for want, edit := range map[string]func(Source){
		`secret etcd-root-client-certs -o jsonpath='{.data.tls\.key}'`: func(s Source) {
			s.SecretKeys["etcd-root-client-certs"] = []string{"tls.crt", "tls.key"}
		},
		`secret etcd-client-certs -o jsonpath='{.data.tls\.key}'`: func(s Source) {
			s.SecretKeys["etcd-client-certs"] = []string{"ca.crt", "tls.crt", "tls.key"}
		},
		`secret etcd-pki -o jsonpath='{.data.root-key\.pem}'`: func(s Source) {
			setEnv(s, "ETCDCTL_CERT", "/etc/etcd/pki/root.pem")
			setEnv(s, "ETCDCTL_KEY", "/etc/etcd/pki/root-key.pem")
		},
	} {
		s := sample(t, "mutual-tls")
		edit(s)
		if _, manifest := translated(t, s, ""); !strings.Contains(manifest, want) {
			t.Errorf("want %s in:\n%s", want, manifest)
		}
	}
}

func TestPodsAround_FindsOnlyMembers(t *testing.T) {
	t.Parallel()
	s := sample(t, "bare-pods")
	job, other := s.Pods[0].DeepCopy(), s.Pods[0].DeepCopy()
	job.Name, job.OwnerReferences[0].Kind = "topo-defrag", "Job"
	other.Name, other.Labels = "other-1", map[string]string{"lockserver": "other"}
	found := PodsAround("topo-2", s.Services, append([]corev1.Pod{*job, *other}, s.Pods...))
	if len(found) != 2 || found[0].Name != "topo-1" || found[1].Name != "topo-2" {
		t.Errorf("found %d Pods: %v", len(found), found)
	}
}
