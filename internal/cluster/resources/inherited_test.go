package resources

import (
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// objectsOf are objects of every kind that the operator makes for a cluster.
func objectsOf(t *testing.T, c *v1alpha1.EtcdCluster) map[string]client.Object {
	t.Helper()
	in := spectest.Bootstrapped(c, 0, "3.6.16")
	latch := records.NewLatch(c, 1, spectest.Token, 3, "3.6.16")
	ca, err := pki.NewCA("demo", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	bundle, err := pki.ParseBundle(ca.Cert)
	if err != nil {
		t.Fatal(err)
	}
	authority, err := certs.CASecret(c, state.PeerSide, certs.StoredCA{Signer: ca})
	if err != nil {
		t.Fatal(err)
	}
	record, err := records.ReseedRecord(c, state.Reseed{})
	if err != nil {
		t.Fatal(err)
	}
	return map[string]client.Object{
		"member Pod":           member.Pod(c, in, state.Start{}),
		"helper Pod":           jobs.InspectionPod(spectest.Observed(c), "demo-0-1", "uid", ""),
		"claim":                member.Volume(c, in),
		"latch":                records.Latch(c, latch),
		"record of a recovery": record,
		"peer Service":         network.PeerService(c),
		"client Service":       network.ClientService(c),
		"member Service":       network.MemberService(c, 0),
		"budget":               network.PDB(c, 2),
		"network policy":       network.NetworkPolicy(c, ""),
		"authority":            authority,
		"certificate":          certs.CertificateSecret(c, state.ClientCertificate, pki.Pair{}, bundle, time.Now()),
		"trust":                certs.Trust(c, bundle, bundle, false),
		"Certificate":          certs.CertManagerCertificate(c, state.ClientCertificate, pki.Request{}),
	}
}

func TestEveryObjectInheritsMetadata(t *testing.T) {
	policy := func(c *v1alpha1.EtcdCluster) { c.Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{} }
	plain := objectsOf(t, spectest.Cluster(policy))
	for kind, obj := range objectsOf(t, spectest.Cluster(policy, spectest.Inherits(
		map[string]string{"cost-center": "4711", metadata.ManagedByLabel: "x", metadata.InstanceLabel: "x", "a b": "x", "bad": "a b"},
		map[string]string{"contact": "a b", "no key": "x", metadata.AnnotationRetired: "true"},
	))) {
		labels, annotations := maps.Clone(plain[kind].GetLabels()), maps.Clone(plain[kind].GetAnnotations())
		if annotations == nil {
			annotations = map[string]string{}
		}
		labels["cost-center"], annotations["contact"] = "4711", "a b"
		got := maps.Clone(obj.GetAnnotations())
		for _, own := range []string{metadata.AnnotationInherited, metadata.AnnotationApplied, certs.AnnotationSince} {
			delete(got, own)
			delete(annotations, own)
		}
		if diff := cmp.Diff(labels, obj.GetLabels()) + cmp.Diff(annotations, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", kind, diff)
		}
		if _, inPlace := obj.GetAnnotations()[metadata.AnnotationInherited]; inPlace == (kind == "member Pod" || kind == "helper Pod") {
			t.Errorf("%s has the record of what it inherits: %t", kind, inPlace)
		}
	}
}

func TestInheritedMetadata_SpecificMetadataWins(t *testing.T) {
	c := spectest.Cluster(spectest.Inherits(map[string]string{"team": "all", "all": "yes"}, map[string]string{"team": "all"}),
		func(c *v1alpha1.EtcdCluster) {
			labels, annotations := map[string]string{"team": "few"}, map[string]string{"team": "few"}
			c.Spec.PodTemplate = &v1alpha1.PodTemplate{Metadata: &v1alpha1.PodMetadata{Labels: labels, Annotations: annotations}}
			c.Spec.ClientService = &v1alpha1.ClientServiceSpec{Labels: labels, Annotations: annotations}
		})
	for _, obj := range []client.Object{member.Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{}), network.ClientService(c)} {
		if l, a := obj.GetLabels(), obj.GetAnnotations(); l["team"] != "few" || l["all"] != "yes" || a["team"] != "few" {
			t.Errorf("%T has the labels %v and annotations %v", obj, l, a)
		}
	}
}

func TestInheritedMetadataIsChangedInPlace(t *testing.T) {
	c := spectest.Cluster(spectest.Inherits(map[string]string{"a": "1", "b": "1"}, map[string]string{"c": "1"}))
	obj := member.Volume(c, spectest.Bootstrapped(c, 0, "3.6.16"))
	obj.Labels["others"] = "stay"
	if !metadata.Inherits(obj, c) {
		t.Fatal("a new volume lacks what it inherits")
	}
	spectest.Inherits(map[string]string{"a": "2"}, nil)(c)
	if metadata.Inherits(obj, c) {
		t.Fatal("an edit is not seen")
	}
	metadata.Inherit(obj, c)
	if obj.Labels["a"] != "2" || obj.Labels["b"] != "" || obj.Labels["others"] != "stay" || obj.Annotations["c"] != "" {
		t.Errorf("after the edit it has the labels %v and annotations %v", obj.Labels, obj.Annotations)
	}
	c.Spec.InheritedMetadata = nil
	metadata.Inherit(obj, c)
	want := member.Volume(c, spectest.Bootstrapped(c, 0, "3.6.16"))
	want.Labels["others"] = "stay"
	if diff := cmp.Diff(want, obj); diff != "" || !metadata.Inherits(obj, c) {
		t.Errorf("something is left (-want +got):\n%s", diff)
	}
	if !metadata.Inherits(&metav1.ObjectMeta{}, c) {
		t.Error("an object of a former release lacks something")
	}
}

// An edit reaches the Pods that run, and restarts none.
func TestInheritedMetadata_ReachesRunningPods(t *testing.T) {
	c := spectest.Cluster()
	pod := member.Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{})
	spectest.Inherits(map[string]string{"a": "1"}, nil)(c)
	if d := member.Compare(pod.Annotations[metadata.AnnotationApplied], member.Applied(c, "3.6.16")); !cmp.Equal(d, state.Difference{Metadata: true}) {
		t.Errorf("the difference is %+v", d)
	}
	member.ChangeMetadata(pod, c)
	if pod.Labels["a"] != "1" || !member.Compare(pod.Annotations[metadata.AnnotationApplied], member.Applied(c, "3.6.16")).None() {
		t.Errorf("the Pod has the labels %v", pod.Labels)
	}
}

func TestPod_DefaultContainerAnnotation(t *testing.T) {
	const key = "kubectl.kubernetes.io/default-container"
	own := spectest.PodMetadata(v1alpha1.PodMetadata{Annotations: map[string]string{key: "mine"}})
	pod := member.Pod(spectest.Cluster(own), spectest.Bootstrapped(spectest.Cluster(), 0, "3.6.16"), state.Start{})
	if pod.Annotations[key] != "mine" {
		t.Errorf("the user's own is %q", pod.Annotations[key])
	}
	member.ChangeMetadata(pod, spectest.Cluster())
	if pod.Annotations[key] != member.EtcdContainer {
		t.Errorf("after the user has removed it, it is %q", pod.Annotations[key])
	}
}
