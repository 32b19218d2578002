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

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
)

// podsAndVolumes are the Pods and PVCs of a cluster as plain data, before assembleMembers assigns them to members.
type podsAndVolumes struct {
	pods    []state.Pod
	volumes []state.Volume
	// seedPods are the Pods that fill the volume of a restore, recovery or takeover, by name.
	seedPods map[string]state.SeedPod
}

// isPodOfRemovedMember reports whether the Pod is terminating because its member was removed. Its etcd must not be
// asked for its status, because it would panic (server/etcdserver/api/membership/cluster.go, IsLocalMemberLearner).
func (o podsAndVolumes) isPodOfRemovedMember(p state.Pod) bool {
	return p.Terminating && (p.Retiring || slices.ContainsFunc(o.volumes, func(v state.Volume) bool {
		return v.Name == p.Volume && v.Retired
	}))
}

func (o *Observer) readObjects(ctx context.Context, reader client.Reader, c *state.Cluster) (podsAndVolumes, error) {
	var found podsAndVolumes
	in := []client.ListOption{
		client.InNamespace(c.Object.Namespace), client.MatchingLabels{metadata.LabelCluster: c.Object.Name},
	}
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, in...); err != nil {
		return found, fmt.Errorf("list the Pods: %w", err)
	}
	for i := range pods.Items {
		if !addHelperPod(c, &pods.Items[i], &found) {
			addPod(c, &pods.Items[i], &found)
		}
	}
	var pvcs corev1.PersistentVolumeClaimList
	if err := reader.List(ctx, &pvcs, in...); err != nil {
		return found, fmt.Errorf("list the PVCs: %w", err)
	}
	for i := range pvcs.Items {
		addVolume(c, &pvcs.Items[i], &found)
	}
	if err := errors.Join(readBootstrapRecord(ctx, reader, c), readPlaceholders(ctx, reader, c)); err != nil {
		return found, err
	}
	if err := readRecoveryRecords(ctx, reader, c, in); err != nil {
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

func addPod(c *state.Cluster, pod *corev1.Pod, found *podsAndVolumes) {
	if copied, is := member.ParseCopy(c.Object.Name, pod); is {
		c.Leftovers.Copies = append(c.Leftovers.Copies, copied)
		slices.SortFunc(c.Leftovers.Copies, func(a, b state.CopiedPod) int { return cmp.Compare(a.Name, b.Name) })
		addForeignObject(c, "Pod", pod.Name, nil)
		return
	}
	p, err := member.ParsePod(c.Object.Name, pod)
	switch {
	case err != nil:
		addForeignObject(c, "Pod", pod.Name, err)
	case p.Owner != "" && p.Owner != c.Object.UID:
		addForeignObject(c, "Pod", pod.Name, nil)
	default:
		if p.Running {
			p.RunningFor = c.Now.Sub(p.RunningSince)
			p.WasReady = p.Ready || (!p.Loading && p.NotReadySince.Sub(p.RunningSince) >= shortestReadiness)
		}
		member.ExpirePatch(pod, &p, c.Now)
		found.pods = append(found.pods, p)
	}
}

func addVolume(c *state.Cluster, pvc *corev1.PersistentVolumeClaim, found *podsAndVolumes) {
	v, err := member.ParseVolume(c.Object.Name, pvc)
	switch {
	case err != nil && lacksMemberAnnotations(pvc):
		addForeignObject(c, "PersistentVolumeClaim", pvc.Name, errNoRecords)
	case err != nil:
		addForeignObject(c, "PersistentVolumeClaim", pvc.Name, err)
	case v.Owner != "" && v.Owner != c.Object.UID:
		addForeignObject(c, "PersistentVolumeClaim", pvc.Name, nil)
	default:
		found.volumes = append(found.volumes, v)
	}
}

func addForeignObject(c *state.Cluster, kind, name string, problem error) {
	o := state.ForeignObject{Kind: kind, Name: name}
	if problem != nil {
		o.Problem = problem.Error()
	}
	c.Leftovers.Foreign = append(c.Leftovers.Foreign, o)
}

func readBootstrapRecord(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var cm corev1.ConfigMap
	name := metadata.LatchName(c.Object.Name)
	switch err := getObject(ctx, reader, c, name, &cm); {
	case apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return fmt.Errorf("read the latch ConfigMap: %w", err)
	}
	latch, err := records.ParseLatch(&cm)
	switch {
	case err != nil:
		addForeignObject(c, "ConfigMap", name, err)
	case latch.Owner != "" && latch.Owner != c.Object.UID, latch.Terminating:
		addForeignObject(c, "ConfigMap", name, nil)
	default:
		c.Latch = &latch
	}
	return nil
}

func readPDB(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	var pdb policyv1.PodDisruptionBudget
	err := getObject(ctx, reader, c, metadata.PDBName(c.Object.Name), &pdb)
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
	b.Observed = IsPDBSettled(&pdb)
	b.VotersOnly = !equality.Semantic.DeepEqual(pdb.Spec.Selector, network.ProtectedPods(c.Object.Name))
	c.PDB = b
	return nil
}

// IsPDBSettled reports whether the current PodDisruptionBudget is in effect and no Pod is being evicted.
func IsPDBSettled(pdb *policyv1.PodDisruptionBudget) bool {
	return pdb.Status.ObservedGeneration >= pdb.Generation && len(pdb.Status.DisruptedPods) == 0
}

// findObjectsMissedByList looks up seemingly missing objects by name. An object that lost the label used for listing is
// not lost data.
func (o *Observer) findObjectsMissedByList(ctx context.Context, c *state.Cluster) error {
	for _, m := range c.Members {
		if !m.Launched || (c.Ephemeral() && m.Pod != nil) || (!c.Ephemeral() && m.Volume != nil) {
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
		err := getObject(ctx, o.Live, c, name, into)
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("check for %s %s: %w", kind, name, err)
		}
		if err == nil {
			addForeignObject(c, kind, name, whyObjectNotListed(into, c.Object.Name))
		}
	}
	return nil
}

// whyObjectNotListed says why an existing object was not listed.
func whyObjectNotListed(obj client.Object, cluster string) error {
	if obj.GetLabels()[metadata.LabelCluster] != cluster {
		return errLabelLost
	}
	return errNotListed
}

var errNotListed = errors.New("it exists but is not in the operator's cache yet")

var errLabelLost = fmt.Errorf("its label %s with the cluster's name is missing; restore it", metadata.LabelCluster)

func getObject(ctx context.Context, reader client.Reader, c *state.Cluster, name string, into client.Object) error {
	return reader.Get(ctx, client.ObjectKey{Namespace: c.Object.Namespace, Name: name}, into)
}
