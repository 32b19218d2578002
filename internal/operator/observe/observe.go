// Package observe builds a state.Cluster from the Kubernetes objects, cached or live, and from each member's responses.
// It only reads. etcd passes one kind of read through its raft log: the list of alarms. That is requested only while a
// member reports an error, or as a timed probe while one is slow or stalled.
package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/internal/operator/clock"
	"github.com/quorate/quorate/internal/operator/memory"
)

// Observer observes clusters.
type Observer struct {
	// Etcd provides clients for members.
	Etcd etcd.Dialer
	// Prober takes all other readings of members.
	Prober Prober
	// Now is the clock.
	Now func() time.Time
	// APITime is the API server's clock. It may be nil.
	APITime func() time.Time
	// DefaultVersion is the etcd version of a new cluster without spec.version. If empty, it depends on the image.
	DefaultVersion string
	// Live reads directly from the API server.
	Live client.Reader
	// Cache serves the lists of all nodes and PersistentVolumes, which are too large to read live. It may be nil.
	Cache client.Reader
	// Nodes reports whether the operator has permission to read nodes, PersistentVolumes and StorageClasses. Without it,
	// the operator cannot take their failures into account.
	Nodes bool
	// DefaultPeerAddresses applies to clusters without spec.peerAddresses; empty means Stable.
	DefaultPeerAddresses v1alpha1.PeerAddresses
	// QuotasForbidden reports whether the operator lacks the permission to read ResourceQuotas.
	QuotasForbidden bool
	// Namespaces are those in which the operator has permissions; empty means all.
	Namespaces []string
	// ImageRepository is the default repository of the etcd image. Empty means the official one.
	ImageRepository string
	// OperatorImage is the image of this operator; empty when it is not known.
	OperatorImage string
	// OperatorPullSecrets are the image pull Secrets of the operator's own Pod.
	OperatorPullSecrets []string
	// PlatformIDs reports whether the platform chooses the user and groups of Pods.
	PlatformIDs bool
	// Credentials receive the operator's certificates for the etcd clients.
	Credentials *etcd.Credentials
	// Users reads the EtcdUsers that a client CA rotation must wait for. It is nil if that CRD is not installed.
	Users func(context.Context, *v1alpha1.EtcdCluster) ([]state.User, error)
	// Authentication returns what the controller for etcd's users last found. It is nil without that controller.
	Authentication func(*v1alpha1.EtcdCluster) state.Authentication
	// Archives reads EtcdArchives from the cache. It is nil if that CRD is not installed.
	Archives client.Reader
	// Sources reaches the etcd clusters that spec.adopt names.
	Sources source.Client
	// Operations track the long-running background calls.
	Operations *etcd.Operations

	clusters memory.PerCluster[*clusterMemory]
	zones    zoneCount
}

// Observe makes one observation. It reads Kubernetes through reader, which is the cache or, before an irreversible
// step, the API server. An error means that Kubernetes could not be read. If etcd does not respond, that is part of the
// observation.
func (o *Observer) Observe(
	ctx context.Context, reader client.Reader, obj *v1alpha1.EtcdCluster,
) (*state.Cluster, error) {
	c := &state.Cluster{
		Now: o.Now(), Object: obj, OperatorImage: o.OperatorImage, DefaultPeerAddresses: o.DefaultPeerAddresses,
		PlatformIDs: o.PlatformIDs, ImageRepository: o.ImageRepository, OperatorPullSecrets: o.OperatorPullSecrets,
		DefaultVersion: cmp.Or(o.DefaultVersion, member.DefaultVersion(obj, o.ImageRepository)),
	}
	c.ClockSkew = clock.Skew(c.Now, o.APITime)
	objects, err := o.readKubernetes(ctx, reader, c)
	if err != nil {
		return nil, err
	}
	o.readMembers(ctx, c, objects)
	if err := o.readSurroundings(ctx, reader, c); err != nil {
		return nil, err
	}
	o.assessHealth(ctx, c)
	if err := o.readDetails(ctx, reader, c); err != nil {
		return nil, err
	}
	return c, nil
}

// readKubernetes reads the cluster's own objects, including the certificates for connecting to etcd.
func (o *Observer) readKubernetes(ctx context.Context, reader client.Reader, c *state.Cluster) (objects, error) {
	found, err := o.read(ctx, reader, c)
	if err != nil {
		return found, err
	}
	if err := o.readTLS(ctx, reader, c, found); err != nil {
		return found, err
	}
	return found, errors.Join(o.readRestore(ctx, c), o.readArchives(ctx, c))
}

// readMembers asks etcd, and joins its answers with the Pods and PVCs into c.Members.
func (o *Observer) readMembers(ctx context.Context, c *state.Cluster, found objects) {
	// An etcd that waits for the holder's lock accepts connections, and would keep the observation waiting too.
	answers := o.ask(ctx, c, slices.DeleteFunc(slices.Clone(found.pods), func(p state.Pod) bool {
		return found.removed(p) || c.Holder.Blocks(p)
	}))
	joinMembers(c, found, answers)
	o.recallOperations(c)
	o.recallStops(c)
	o.readServed(ctx, c)
}

// readSurroundings reads what depends on who the members are: their missing objects, their nodes and their storage.
func (o *Observer) readSurroundings(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if err := errors.Join(
		o.findHidden(ctx, c), o.findUnlabeled(ctx, c), o.findPrevious(ctx, c), o.readAliases(ctx, reader, c),
	); err != nil {
		return err
	}
	setTrust(c)
	// Must follow setTrust: before it the trust counts as missing, and readNamespace would ask the API server every time.
	if err := o.readNamespace(ctx, c); err != nil || !o.Nodes {
		return err
	}
	if err := errors.Join(o.readNodes(ctx, reader, c), o.readSupplies(ctx, reader, c)); err != nil {
		return err
	}
	o.readClasses(ctx, c)
	return nil
}

// assessHealth compares the observation with earlier ones, and sets the members' health and the leader.
func (o *Observer) assessHealth(ctx context.Context, c *state.Cluster) {
	mem := o.memoryOf(c)
	mem.sightings = mem.sightings.recordFirstSeen(c)
	mem.oomKills = mem.oomKills.recordKills(c)
	o.readFill(c)
	o.readFreed(c)
	o.readLiveness(ctx, c)
	c.Assess()
	o.readSymptoms(ctx, c) // needs the leader, and assesses again if it finds stale voters
}

// readDetails takes the readings that depend on the members' health.
func (o *Observer) readDetails(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	o.recallHashes(ctx, c)
	o.readPeers(ctx, c)
	o.readSlowness(ctx, c) // after the hashes, because no member counts as slow while one hashes
	o.readVersionStall(c)
	o.readHelpers(ctx, c)
	o.readProgress(ctx, c)
	o.readAuthentication(ctx, c)
	o.readIssuance(ctx, c)
	if err := o.readSource(ctx, c); err != nil || !o.Nodes {
		return err
	}
	return o.readPlaces(ctx, reader, c)
}

// objects of a cluster as plain data, before join makes members of them.
type objects struct {
	pods    []state.Pod
	volumes []state.Volume
	// salvages by the name of the Pod.
	salvages map[string]state.SeedPod
}

// removed reports whether the Pod is terminating because its member was removed. Its etcd must not be asked for its
// status, because it would panic (server/etcdserver/api/membership/cluster.go, IsLocalMemberLearner).
func (o objects) removed(p state.Pod) bool {
	return p.Terminating && (p.Retiring || slices.ContainsFunc(o.volumes, func(v state.Volume) bool {
		return v.Name == p.Volume && v.Retired
	}))
}

func (o *Observer) read(ctx context.Context, reader client.Reader, c *state.Cluster) (objects, error) {
	var found objects
	in := []client.ListOption{
		client.InNamespace(c.Object.Namespace), client.MatchingLabels{metadata.LabelCluster: c.Object.Name},
	}
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, in...); err != nil {
		return found, fmt.Errorf("list the Pods: %w", err)
	}
	for i := range pods.Items {
		if !takeHelper(c, &pods.Items[i], &found) {
			takePod(c, &pods.Items[i], &found)
		}
	}
	var pvcs corev1.PersistentVolumeClaimList
	if err := reader.List(ctx, &pvcs, in...); err != nil {
		return found, fmt.Errorf("list the PVCs: %w", err)
	}
	for i := range pvcs.Items {
		takeVolume(c, &pvcs.Items[i], &found)
	}
	if err := readLatch(ctx, reader, c); err != nil {
		return found, err
	}
	if err := readRecoveries(ctx, reader, c, in); err != nil {
		return found, err
	}
	if err := errors.Join(readServices(ctx, reader, c, in), o.readServiceQuotas(ctx, reader, c)); err != nil {
		return found, err
	}
	// The cache lists in random order, the API server by name. Equal observations must give equal decisions.
	slices.SortFunc(found.pods, func(a, b state.Pod) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(found.volumes, func(a, b state.Volume) int { return cmp.Compare(a.Name, b.Name) })
	return found, readPDB(ctx, reader, c)
}

// shortestReadiness is how long a container needs to become ready and then fail three probes.
const shortestReadiness = 5 * time.Second

func takePod(c *state.Cluster, pod *corev1.Pod, found *objects) {
	if copied, is := member.ParseCopy(c.Object.Name, pod); is {
		c.Leftovers.Copies = append(c.Leftovers.Copies, copied)
		slices.SortFunc(c.Leftovers.Copies, func(a, b state.CopiedPod) int { return cmp.Compare(a.Name, b.Name) })
		foreign(c, "Pod", pod.Name, nil)
		return
	}
	p, err := member.ParsePod(c.Object.Name, pod)
	switch {
	case err != nil:
		foreign(c, "Pod", pod.Name, err)
	case p.Owner != "" && p.Owner != c.Object.UID:
		foreign(c, "Pod", pod.Name, nil)
	default:
		if p.Running {
			p.RunningFor = c.Now.Sub(p.RunningSince)
			p.WasReady = p.Ready || !p.Loading && p.NotReadySince.Sub(p.RunningSince) >= shortestReadiness
		}
		member.ExpirePatch(pod, &p, c.Now)
		found.pods = append(found.pods, p)
	}
}

func takeVolume(c *state.Cluster, pvc *corev1.PersistentVolumeClaim, found *objects) {
	v, err := member.ParseVolume(c.Object.Name, pvc)
	switch {
	case err != nil && lacksRecords(pvc):
		foreign(c, "PersistentVolumeClaim", pvc.Name, errNoRecords)
	case err != nil:
		foreign(c, "PersistentVolumeClaim", pvc.Name, err)
	case v.Owner != "" && v.Owner != c.Object.UID:
		foreign(c, "PersistentVolumeClaim", pvc.Name, nil)
	default:
		found.volumes = append(found.volumes, v)
	}
}

func foreign(c *state.Cluster, kind, name string, problem error) {
	o := state.ForeignObject{Kind: kind, Name: name}
	if problem != nil {
		o.Problem = problem.Error()
	}
	c.Leftovers.Foreign = append(c.Leftovers.Foreign, o)
}

func readLatch(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var cm corev1.ConfigMap
	name := metadata.LatchName(c.Object.Name)
	switch err := get(ctx, reader, c, name, &cm); {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("read the latch ConfigMap: %w", err)
	}
	latch, err := records.ParseLatch(&cm)
	switch {
	case err != nil:
		foreign(c, "ConfigMap", name, err)
	case latch.Owner != "" && latch.Owner != c.Object.UID, latch.Terminating:
		foreign(c, "ConfigMap", name, nil)
	default:
		c.Latch = &latch
	}
	return nil
}

func readPDB(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var pdb policyv1.PodDisruptionBudget
	err := get(ctx, reader, c, metadata.PDBName(c.Object.Name), &pdb)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the PodDisruptionBudget: %w", err)
	}
	if pdb.Labels[metadata.LabelCluster] != c.Object.Name {
		return nil // not ours; applying ours reports it
	}
	b := &state.PDB{}
	if pdb.Spec.MinAvailable != nil {
		b.MinAvailable = pdb.Spec.MinAvailable.IntValue()
	}
	b.Observed = PDBObserved(&pdb)
	b.VotersOnly = !equality.Semantic.DeepEqual(pdb.Spec.Selector, network.ProtectedPods(c.Object.Name))
	c.PDB = b
	return nil
}

// PDBObserved reports whether the current PodDisruptionBudget is in effect and no Pod is being evicted.
func PDBObserved(pdb *policyv1.PodDisruptionBudget) bool {
	return pdb.Status.ObservedGeneration >= pdb.Generation && len(pdb.Status.DisruptedPods) == 0
}

// findHidden looks up seemingly missing objects by name. An object that lost the label used for listing is not lost
// data.
func (o *Observer) findHidden(ctx context.Context, c *state.Cluster) error {
	for _, m := range c.Members {
		if !m.Launched || c.Ephemeral() && m.Pod != nil || !c.Ephemeral() && m.Volume != nil {
			continue
		}
		kind, name, into := "PersistentVolumeClaim", metadata.VolumeName(c.Object.Name, m.Slot, m.ID),
			client.Object(&corev1.PersistentVolumeClaim{})
		if c.Ephemeral() {
			kind, name, into = "Pod", m.Name, &corev1.Pod{}
		}
		if c.HasForeignObject(kind, name) {
			continue
		}
		err := get(ctx, o.Live, c, name, into)
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("check for %s %s: %w", kind, name, err)
		}
		if err == nil {
			foreign(c, kind, name, hiddenBecause(into, c.Object.Name))
		}
	}
	return nil
}

// hiddenBecause says why an existing object was not listed.
func hiddenBecause(obj client.Object, cluster string) error {
	if obj.GetLabels()[metadata.LabelCluster] != cluster {
		return errLabelLost
	}
	return errNotListed
}

var errNotListed = errors.New("it exists but is not in the operator's cache yet")

var errLabelLost = fmt.Errorf("its label %s with the cluster's name is missing; restore it", metadata.LabelCluster)

func get(ctx context.Context, reader client.Reader, c *state.Cluster, name string, into client.Object) error {
	return reader.Get(ctx, client.ObjectKey{Namespace: c.Object.Namespace, Name: name}, into)
}
