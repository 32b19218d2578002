package gather

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/view"
)

// patience is the timeout of each request.
const patience = 10 * time.Second

// Scope selects the clusters to read.
type Scope struct {
	// Namespace of the clusters; empty for all.
	Namespace string
	// Name of one cluster; empty for all in the namespace.
	Name string
	// Members also queries the members for their database sizes, Raft progress, certificates and rejected clients.
	Members bool
	// Focus reads a cluster as if Name and Members were set, if it is the only one in the scope.
	Focus bool
}

// Known reads everything that the user is allowed to. It fails only if the clusters themselves cannot be read.
func (s *Reader) Known(ctx context.Context, scope Scope) (view.Known, error) {
	r := reading{source: s, scope: scope, known: view.Known{Namespace: scope.Namespace}}
	var err error
	if r.known.Clusters, err = s.clusters(ctx, scope); err != nil {
		return r.known, err
	}
	if scope.Focus && len(r.known.Clusters) == 1 {
		r.scope.Name, r.scope.Members = r.known.Clusters[0].Name, true
	}
	r.together(ctx, r.pods, r.backupPods, r.pvcs, r.events, r.archives, r.users, r.operator)
	r.together(ctx, r.nodes, r.answers, r.rejections)
	// The answers come in any order, and a live view must not change with it.
	slices.SortFunc(r.known.Unread, func(a, b view.Gap) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.What), strings.ToLower(b.What)), strings.Compare(a.Why, b.Why))
	})
	r.known.Unread, r.known.Time = slices.Compact(r.known.Unread), s.Now()
	return r.known, nil
}

func (s *Reader) clusters(ctx context.Context, scope Scope) ([]v1alpha1.EtcdCluster, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if scope.Name != "" {
		c, err := s.Cluster(ctx, types.NamespacedName{Namespace: scope.Namespace, Name: scope.Name})
		if err != nil {
			return nil, err
		}
		return []v1alpha1.EtcdCluster{*c}, nil
	}
	var list v1alpha1.EtcdClusterList
	if err := s.Client.List(ctx, &list, client.InNamespace(scope.Namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	return list.Items, nil
}

// reading collects the results of several concurrent requests.
type reading struct {
	source *Reader
	scope  Scope
	mu     sync.Mutex
	known  view.Known
}

func (r *reading) together(ctx context.Context, questions ...func(context.Context)) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var all sync.WaitGroup
	for _, ask := range questions {
		all.Go(func() { ask(ctx) })
	}
	all.Wait()
}

// miss names what could not be read.
func (r *reading) miss(what string, err error) {
	if err == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.known.Unread = append(r.known.Unread, view.Gap{What: what, Why: Why(err)})
}

var refused = regexp.MustCompile(`cannot (\w+) resource "([^"]+)"`)

// Why formats an error for the user.
func Why(err error) string {
	var status apierrors.APIStatus
	// An error about a port or a command has only the words of the API server.
	if found := refused.FindStringSubmatch(err.Error()); found != nil {
		return fmt.Sprintf("you do not have permission to %s %s", found[1], found[2])
	}
	switch {
	case apierrors.IsForbidden(err) && errors.As(err, &status) && status.Status().Details != nil:
		return fmt.Sprintf("you do not have permission to read %s", strings.TrimSpace(status.Status().Details.Kind))
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return "the request timed out"
	default:
		return err.Error()
	}
}

// of selects the objects of the clusters being viewed.
func (r *reading) of() []client.ListOption {
	options := []client.ListOption{client.InNamespace(r.scope.Namespace)}
	if r.scope.Name != "" {
		return append(options, client.MatchingLabels{metadata.LabelCluster: r.scope.Name})
	}
	return append(options, client.HasLabels{metadata.LabelCluster})
}

func (r *reading) pods(ctx context.Context) {
	var list corev1.PodList
	r.miss(view.UnreadPods, r.source.Client.List(ctx, &list, r.of()...))
	r.known.Pods = list.Items
}

func (r *reading) backupPods(ctx context.Context) {
	if !r.scope.Members {
		return
	}
	var list corev1.PodList
	ours := client.MatchingLabels{jobs.LabelArchived: r.scope.Name}
	r.miss(view.UnreadPods, r.source.Client.List(ctx, &list, client.InNamespace(r.scope.Namespace), ours))
	r.known.BackupPods = list.Items
}

func (r *reading) pvcs(ctx context.Context) {
	var list corev1.PersistentVolumeClaimList
	r.miss("PVCs", r.source.Client.List(ctx, &list, r.of()...))
	r.known.PVCs = list.Items
}

func (r *reading) events(ctx context.Context) {
	var list corev1.EventList
	about := client.MatchingFields{"involvedObject.kind": "EtcdCluster"}
	if r.scope.Name != "" {
		about["involvedObject.name"] = r.scope.Name
	}
	r.miss("recent events", r.source.Client.List(ctx, &list, client.InNamespace(r.scope.Namespace), about))
	r.known.Events = list.Items
}

func (r *reading) archives(ctx context.Context) {
	var list v1alpha1.EtcdArchiveList
	r.miss(view.UnreadArchives, r.source.Client.List(ctx, &list, client.InNamespace(r.scope.Namespace)))
	r.known.Archives = list.Items
}

func (r *reading) operator(ctx context.Context) {
	found, err := r.source.Operator(ctx)
	if found == nil && err == nil {
		err = errors.New("its Lease is not in namespace " + OperatorNamespace + ", and you may not list Leases")
	}
	r.miss("operator status", err)
	r.known.Operator = found
}

// nodes are read one by one for one cluster: there may be thousands.
func (r *reading) nodes(ctx context.Context) {
	if r.scope.Name == "" {
		var list corev1.NodeList
		r.miss(view.UnreadNodes, r.source.Client.List(ctx, &list))
		r.known.Nodes = list.Items
		return
	}
	seen := map[string]bool{"": true}
	for _, pod := range r.known.Pods {
		if name := pod.Spec.NodeName; !seen[name] {
			seen[name] = true
			var node corev1.Node
			err := r.source.Client.Get(ctx, types.NamespacedName{Name: name}, &node)
			if err == nil {
				r.known.Nodes = append(r.known.Nodes, node)
			}
			if client.IgnoreNotFound(err) != nil {
				r.miss(view.UnreadNodes, err)
				return
			}
		}
	}
}

func (r *reading) answers(ctx context.Context) {
	if !r.scope.Members {
		return
	}
	answers, err := r.source.Ask(ctx, r.known.Pods, shortestSpan)
	r.known.Answers = answers
	r.miss("database sizes and Raft lag", err)
	r.miss("member certificates", r.source.certificateError(r.known.Pods))
}

func (r *reading) rejections(ctx context.Context) {
	if !r.scope.Members {
		return
	}
	var err error
	r.known.Rejections, err = r.source.Rejections(ctx, r.known.Pods, view.RejectionWindow, glanceLines)
	r.miss("rejected clients", err)
}
