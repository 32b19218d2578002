package helperpod

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

// LocationOf returns where an EtcdArchive of a namespace stores its backups.
func LocationOf(a *v1alpha1.EtcdArchive, namespace string) v1alpha1.ArchiveLocation {
	return v1alpha1.ArchiveLocation{
		Destination: a.Spec.Destination, Folder: namespace + "/" + a.Name,
		ServiceAccountName: a.Spec.ServiceAccountName, Encryption: a.Spec.Encryption,
	}
}

// RefusedError is an error printed by quorate-archive.
type RefusedError struct{ Text string }

func (e *RefusedError) Error() string {
	lines := strings.Split(strings.TrimPrefix(strings.TrimSpace(e.Text), podresult.LogPrefix), "\n")
	for i, line := range lines {
		lines[i] = view.Clean(line)
	}
	return strings.Join(lines, "\n")
}

// Archiver is the Pod that archives, when it runs; nil when no Pod can be asked.
func Archiver(ctx context.Context, p *cli.Plugin, archive string) *corev1.Pod {
	if archive == "" {
		return nil
	}
	var pods corev1.PodList
	if err := p.Source.Client.List(ctx, &pods, client.InNamespace(p.Namespace),
		client.MatchingLabels(jobs.ArchiverPods(archive))); err != nil {
		return nil // treat it as not running: callers can use a temporary Pod instead
	}
	for i := range pods.Items {
		for _, s := range pods.Items[i].Status.ContainerStatuses {
			if s.Name == jobs.ArchiveContainer && s.State.Running != nil && pods.Items[i].DeletionTimestamp == nil {
				return &pods.Items[i]
			}
		}
	}
	return nil
}

// FlagsOf returns the named flags with which an archive's Pod was started.
func FlagsOf(pod *corev1.Pod, names ...string) []string {
	var flags []string
	for _, argument := range ArchiveContainer(pod).Command {
		if slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(argument, "--"+name+"=") }) {
			flags = append(flags, argument)
		}
	}
	return flags
}

// ArchiveContainer returns the container of quorate-archive, as opposed to injected ones.
func ArchiveContainer(pod *corev1.Pod) corev1.Container {
	for _, container := range pod.Spec.Containers {
		if container.Name == jobs.ArchiveContainer {
			return container
		}
	}
	return corev1.Container{}
}

// CheckNeeds verifies that the namespace and Secrets exist, so that the Pod does not hang. A missing encryption
// identity is dropped, because listing works without it.
func CheckNeeds(ctx context.Context, p *cli.Plugin, at v1alpha1.ArchiveLocation) (v1alpha1.ArchiveLocation, error) {
	if lacks(ctx, p, "Namespace", types.NamespacedName{Name: p.Namespace}) {
		return at, fmt.Errorf("there is no namespace %s: kubectl create namespace %s", p.Namespace, p.Namespace)
	}
	for _, needed := range credentialsOf(at.Destination) {
		if needed.secret != nil && lacks(ctx, p, "Secret", p.Key(needed.secret.Name)) {
			return at, fmt.Errorf("the storage requires Secret %s, which does not exist: kubectl -n %s create secret "+
				"generic %s %s",
				needed.secret.Name, p.Namespace, needed.secret.Name, needed.content)
		}
	}
	if e := at.Encryption; e != nil && lacks(ctx, p, "Secret", p.Key(e.IdentitySecret.Name)) {
		fmt.Fprintf(p.Err, "The archive is encrypted, and its identity Secret %s does not exist. Create it before "+
			"you restore: kubectl -n %s create secret generic %s "+
			"--from-file=identity=FILE\nIf it had retired keys, add --from-file=identity.retired=FILE\n",
			e.IdentitySecret.Name, p.Namespace, e.IdentitySecret.Name)
		at.Encryption = nil
	}
	return at, nil
}

// lacks reports whether an object is known not to exist. It returns false if the user cannot read it.
func lacks(ctx context.Context, p *cli.Plugin, kind string, key types.NamespacedName) bool {
	object := &metav1.PartialObjectMetadata{}
	object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(kind))
	return apierrors.IsNotFound(p.Source.Client.Get(ctx, key, object))
}

// credentials is a Secret that the storage needs, with the kubectl flags that create it.
type credentials struct {
	secret  *v1alpha1.SecretName
	content string
}

func credentialsOf(d v1alpha1.ArchiveDestination) []credentials {
	switch {
	case d.S3 != nil:
		return []credentials{
			{d.S3.CredentialsSecret, "--from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=..."},
			{d.S3.CASecret, "--from-file=ca.crt"},
		}
	case d.GCS != nil:
		return []credentials{{d.GCS.CredentialsSecret, "--from-file=GOOGLE_APPLICATION_CREDENTIALS=key.json"}}
	case d.Azure != nil:
		return []credentials{{d.Azure.CredentialsSecret, "--from-literal=AZURE_STORAGE_KEY=..."}}
	default:
		return nil
	}
}
