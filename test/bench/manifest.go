package main

import (
	"bytes"
	_ "embed"
	"fmt"
	"strings"
	"text/template"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

//go:embed baseline.yaml
var baselineYAML string

// manifest fills in baseline.yaml.
type manifest struct {
	Namespace, Cluster string
	// Version of etcd: baseline.yaml has the flags of 3.6 and 3.7.
	Version string
	// Size of a volume, and Quota of the database in bytes.
	Size  string
	Quota int64
	// SnapshotCount is etcd's --snapshot-count, which the operator derives from the size of the volume.
	SnapshotCount string
	// InitialCheck is etcd's feature gate InitialCorruptCheck.
	InitialCheck bool
	// InitialCluster and State are etcd's --initial-cluster and --initial-cluster-state.
	InitialCluster, State string
	Replicas              int
	// Certificates that were prepared; nil for plain text.
	Certificates *certificates
}

// objects are what a manifest consists of. All are without a namespace.
type objects struct {
	// Services for peers and for clients.
	Services []*corev1.Service
	Secrets  []*corev1.Secret
	// Trust is nil for plain text.
	Trust *corev1.ConfigMap
	Set   *appsv1.StatefulSet
}

// shared are the objects that all members need, in the order of their creation.
func (o objects) shared() []client.Object {
	var list []client.Object
	for _, s := range o.Services {
		list = append(list, s)
	}
	for _, s := range o.Secrets {
		list = append(list, s)
	}
	if o.Trust != nil {
		list = append(list, o.Trust)
	}
	return list
}

// Scheme of the URLs of the members.
func (m manifest) Scheme() string {
	if m.Certificates == nil {
		return "http"
	}
	return "https"
}

func (m manifest) member(slot int) string { return fmt.Sprintf("%s-%d", m.Cluster, slot) }

// peerURL is the address in the manifest's --initial-advertise-peer-urls.
func (m manifest) peerURL(slot int) string {
	return fmt.Sprintf("%s://%s.%s-peers.%s.svc:2380", m.Scheme(), m.member(slot), m.Cluster, m.Namespace)
}

// initialCluster lists the slots 0 to n-1.
func (m manifest) initialCluster(n int) string {
	entries := make([]string, 0, n)
	for slot := range n {
		entries = append(entries, m.member(slot)+"="+m.peerURL(slot))
	}
	return strings.Join(entries, ",")
}

// bootstrap is the manifest of n members that form a new cluster.
func (m manifest) bootstrap(n int) (objects, error) {
	m.State, m.InitialCluster, m.Replicas = "new", m.initialCluster(n), n
	return m.render()
}

// existing is the manifest of a running cluster of n members, which a member with an empty volume joins.
func (m manifest) existing(n int) (objects, error) {
	m.State, m.InitialCluster, m.Replicas = "existing", m.initialCluster(n), n
	return m.render()
}

func (m manifest) render() (objects, error) {
	t, err := template.New("baseline.yaml").Option("missingkey=error").Parse(baselineYAML)
	if err != nil {
		return objects{}, fmt.Errorf("baseline.yaml: %w", err)
	}
	var text bytes.Buffer
	if err := t.Execute(&text, m); err != nil {
		return objects{}, fmt.Errorf("baseline.yaml: %w", err)
	}
	var o objects
	for document := range strings.SplitSeq(text.String(), "\n---\n") {
		if err := o.add([]byte(document)); err != nil {
			return objects{}, fmt.Errorf("baseline.yaml: %w", err)
		}
	}
	return o, nil
}

func (o *objects) add(document []byte) error {
	var kind struct {
		Kind string `json:"kind"`
	}
	if err := yaml.Unmarshal(document, &kind); err != nil {
		return err
	}
	switch kind.Kind {
	case "Service":
		o.Services = append(o.Services, &corev1.Service{})
		return yaml.UnmarshalStrict(document, o.Services[len(o.Services)-1])
	case "Secret":
		o.Secrets = append(o.Secrets, &corev1.Secret{})
		return yaml.UnmarshalStrict(document, o.Secrets[len(o.Secrets)-1])
	case "ConfigMap":
		o.Trust = &corev1.ConfigMap{}
		return yaml.UnmarshalStrict(document, o.Trust)
	case "StatefulSet":
		o.Set = &appsv1.StatefulSet{}
		return yaml.UnmarshalStrict(document, o.Set)
	default:
		return fmt.Errorf("unexpected kind %q", kind.Kind)
	}
}
