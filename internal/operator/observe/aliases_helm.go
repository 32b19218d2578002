package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// helmReleases are the Helm releases of a cluster's aliases, by name. Their Secrets are large, so each is read once.
type helmReleases map[string]cachedHelmRelease

type cachedHelmRelease struct {
	network.HelmRelease
	secret types.UID
	// problem is why the release's Secret could not be decoded; empty if it was.
	problem string
}

// readHelmRelease returns the latest revision of a Helm release. Helm stores a revision before it runs its hooks.
func (o *Observer) readHelmRelease(ctx context.Context, c *state.Cluster, name string) (cachedHelmRelease, error) {
	latest, err := o.latestHelmRevision(ctx, c, name)
	if latest == nil {
		return cachedHelmRelease{}, err
	}
	known := o.memoryOf(c).helmReleases
	if known[name].secret == latest.UID {
		return known[name], nil
	}
	var secret corev1.Secret
	if err := getObject(ctx, o.Live, c, latest.Name, &secret); err != nil {
		return cachedHelmRelease{}, fmt.Errorf("read Helm release %s: %w", name, err)
	}
	release := cachedHelmRelease{secret: latest.UID}
	release.HelmRelease, err = parseHelmReleaseSerially(&secret)
	if err != nil {
		release.problem = err.Error()
	}
	o.memoryOf(c).helmReleases = copyMapWithEntry(known, name, release)
	return release, nil
}

// parsing keeps many workers from each unpacking a large release at the same time.
var parsing sync.Mutex

func parseHelmReleaseSerially(secret *corev1.Secret) (network.HelmRelease, error) {
	parsing.Lock()
	defer parsing.Unlock()
	return network.ParseRelease(secret)
}

// latestHelmRevision returns the metadata of the release's newest Secret, or nil if it has none.
func (o *Observer) latestHelmRevision(
	ctx context.Context, c *state.Cluster, name string,
) (*metav1.PartialObjectMetadata, error) {
	if name == "" {
		return nil, nil
	}
	var list metav1.PartialObjectMetadataList
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))
	if err := o.Live.List(ctx, &list, client.InNamespace(c.Object.Namespace),
		client.MatchingLabels{"owner": "helm", "name": name}); err != nil {
		return nil, fmt.Errorf("list the revisions of Helm release %s: %w", name, err)
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	revision := func(secret metav1.PartialObjectMetadata) int {
		n, _ := strconv.Atoi(secret.Labels["version"]) // without a number, it is the oldest
		return n
	}
	return new(slices.MaxFunc(list.Items, func(a, b metav1.PartialObjectMetadata) int {
		return cmp.Compare(revision(a), revision(b))
	})), nil
}
