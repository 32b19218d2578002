package report

import (
	"bytes"
	"context"
	"regexp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/view"
)

// operator adds the operator's own Pods, and their logs without the lines about other clusters.
func (r reporter) operator(ctx context.Context, namespace string, own subjects) {
	var pods corev1.PodList
	err := r.Source.Client.List(ctx, &pods, client.InNamespace(namespace), client.MatchingLabels{
		metadata.NameLabel: metadata.OperatorName, metadata.ComponentLabel: metadata.OperatorComponent,
	})
	if err != nil {
		r.bundle.addOr("logs of the operator", nil, err)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		r.bundle.addObjectEnv(pod)
		r.logs(ctx, pod, own.dropOthers)
		pod.ManagedFields = nil
		text, err := r.bundle.marshal(pod)
		r.bundle.addOr("objects/operator/"+pod.Name+".yaml", text, err)
	}
}

// subjects are the objects that belong to the cluster, as NAMESPACE/NAME.
type subjects struct{ sets.Set[string] }

// findSubjects returns the cluster with its Pods, users, archives and backups. Those that cannot be read are left out.
func (r reporter) findSubjects(ctx context.Context, known view.Known) subjects {
	own := subjects{sets.New(r.namespace + "/" + r.cluster)}
	add := func(object client.Object) { own.Insert(client.ObjectKeyFromObject(object).String()) }
	for i := range known.Pods {
		add(&known.Pods[i])
	}
	for i := range known.Users {
		if certs.ClusterOfUser(&known.Users[i]) == r.Key(r.cluster) {
			add(&known.Users[i])
		}
	}
	archives := sets.New[string]()
	for i, archive := range known.Archives {
		if archive.Spec.ClusterName == r.cluster {
			add(&known.Archives[i])
			archives.Insert(archive.Name)
		}
	}
	var backups v1alpha1.EtcdBackupList
	_ = r.Source.Client.List(ctx, &backups, client.InNamespace(r.namespace)) // objects reports the error
	for i, backup := range backups.Items {
		if archives.Has(backup.Spec.ArchiveName) {
			add(&backups.Items[i])
		}
	}
	return own
}

// The fields with which the controllers and client-go name an object, in JSON and in zap's console format. An error's
// text cannot imitate them, because its quotes are escaped.
var (
	keyField       = regexp.MustCompile(`"(?:cluster|object)": ?"([^"/]+/[^"]+)"`)
	namespaceField = regexp.MustCompile(`"namespace": ?"([^"]+)"`)
	nameField      = regexp.MustCompile(`"name": ?"([^"]+)"`)
)

// dropOthers returns the lines of the operator's log that are about these subjects, or about no object.
func (s subjects) dropOthers(log []byte) []byte {
	var kept []byte
	for line := range bytes.Lines(log) {
		if subject := findSubject(line); subject == "" || s.Has(subject) {
			kept = append(kept, line...)
		}
	}
	return kept
}

// findSubject returns the NAMESPACE/NAME that a line is about; empty if it names no namespace.
func findSubject(line []byte) string {
	if key := keyField.FindSubmatch(line); key != nil {
		return string(key[1])
	}
	namespace, name := namespaceField.FindSubmatch(line), nameField.FindSubmatch(line)
	switch {
	case namespace == nil:
		return ""
	case name == nil:
		return string(namespace[1]) + "/"
	default:
		return string(namespace[1]) + "/" + string(name[1])
	}
}
