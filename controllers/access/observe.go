package access

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/observe"
)

// observation is what is known of a cluster's users.
type observation struct {
	now     time.Time
	cluster *v1alpha1.EtcdCluster
	// users are the EtcdUsers that name the cluster, permitted or not.
	users []v1alpha1.EtcdUser
	// secret is NAME-root-user, or nil. record is its content, with new random values for what it lacks.
	secret *corev1.Secret
	record jobs.RootUser

	// caSecret is the Secret of the client CA, or nil.
	caSecret *corev1.Secret

	// resumedWithoutRecord means that the client CA is older than the EtcdCluster, and NAME-root-user is missing. Only
	// etcd then shows whether that CA may have signed for tenants.
	resumedWithoutRecord bool

	// clientCA and the fields below are only read if the operator reads etcd's users, or the cluster has had EtcdUsers.

	clientCA state.CAState
	// trusted are the client CAs that the members' Pods trust. trustUnknown reports whether a Pod may trust others.
	trusted      []string
	trustUnknown bool
	// pods are the voters' Pods that can be asked for etcd's users, with the leader first. plainMember reports whether any
	// member's Pod has no certificates, even one that is stopping.
	pods        []state.Pod
	plainMember bool
	// containers are the IDs of the members' running containers.
	containers []string
	store      *permissions.Store
	// unapplied are the changes that this reconcile has left to the next batch.
	unapplied []permissions.Change
}

// whyCannotChangeUsers says why etcd's users cannot be changed now; empty if the operator can change them.
func (o observation) whyCannotChangeUsers() string {
	if ptr.Deref(o.cluster.Spec.Paused, false) {
		return "it is paused"
	}
	return o.whyEtcdUnreachable()
}

// whyEtcdUnreachable says why the operator cannot work with etcd's users, even without a pause; empty if it can.
func (o observation) whyEtcdUnreachable() string {
	c := o.cluster
	available := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionAvailable)
	switch {
	case available == nil:
		return "it has not started yet"
	case available.Status != metav1.ConditionTrue:
		return "it is unavailable (" + available.Reason + ")"
	case !metadata.PublishesTLS(c) || o.plainMember:
		// Invariant: authentication is not enabled while a member has no certificates. It would lock the operator out.
		return "not all members use TLS yet"
	case !o.clientCA.Recorded:
		return "the Secret of its client CA is missing or damaged"
	default:
		return ""
	}
}

// observe reads Kubernetes through reader. EtcdUsers always come from the cache.
func (r *Reconciler) observe(ctx context.Context, reader client.Reader, key client.ObjectKey) (observation, error) {
	o := observation{now: r.Now(), cluster: &v1alpha1.EtcdCluster{}}
	err := reader.Get(ctx, key, o.cluster)
	if err != nil {
		return o, fmt.Errorf("read the EtcdCluster: %w", err)
	}
	if o.users, err = UsersOf(ctx, r.Client, key); err != nil {
		return o, err
	}
	if o.secret, err = ClusterSecret(ctx, reader, o.cluster, jobs.RootUserName(key.Name)); err != nil {
		return o, err
	}
	if o.secret != nil {
		o.record = jobs.ReadRootUser(o.secret)
	}
	o.record.Password, o.record.Seed = cmp.Or(o.record.Password, rand.Text()), cmp.Or(o.record.Seed, rand.Text())
	ca, err := ClusterSecret(ctx, reader, o.cluster, certs.CAName(key.Name, state.ClientSide))
	if err != nil {
		return o, err
	}
	o.caSecret = ca
	issues := canIssueCertificates(o.cluster)
	o.resumedWithoutRecord = issues && o.secret == nil && ca != nil &&
		ca.CreationTimestamp.Before(&o.cluster.CreationTimestamp)
	hasHadUsers := issues && (o.secret != nil || len(o.users) > 0 || len(markedTenantCAs(ca)) > 0)
	if !o.readsEtcdUsers() && !hasHadUsers {
		return o, nil
	}
	if ca != nil {
		o.clientCA, _ = certs.ParseCA(ca) // the cluster's status says what is damaged
	}
	o.rebuildRecordFromMark()
	return o, o.readPods(ctx, reader)
}

// UsersOf returns the EtcdUsers that name the cluster and are not being deleted. They are cached, so do not modify
// them.
func UsersOf(ctx context.Context, cached client.Reader, cluster client.ObjectKey) ([]v1alpha1.EtcdUser, error) {
	var list v1alpha1.EtcdUserList
	of := client.MatchingFields{ByCluster: cluster.String()}
	if err := cached.List(ctx, &list, of, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the EtcdUsers: %w", err)
	}
	return slices.DeleteFunc(list.Items, func(u v1alpha1.EtcdUser) bool { return !u.DeletionTimestamp.IsZero() }), nil
}

// ClusterSecret returns a Secret of the cluster, or nil if it does not exist or has another owner.
func ClusterSecret(
	ctx context.Context, reader client.Reader, c *v1alpha1.EtcdCluster, name string,
) (*corev1.Secret, error) {
	s := &corev1.Secret{}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, s); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %s/%s: %w", c.Namespace, name, err)
	}
	owner := metav1.GetControllerOf(s)
	if s.Labels[metadata.LabelCluster] != c.Name || (owner != nil && owner.UID != c.UID) {
		return nil, nil
	}
	return s, nil
}

// readPods finds the members that can be asked for etcd's users, and the client CAs that any member trusts.
func (o *observation) readPods(ctx context.Context, reader client.Reader) error {
	c := o.cluster
	var list corev1.PodList
	members := client.MatchingLabels(metadata.Selector(c.Name))
	if err := reader.List(ctx, &list, client.InNamespace(c.Namespace), members); err != nil {
		return fmt.Errorf("list the Pods: %w", err)
	}
	for i := range list.Items {
		pod := &list.Items[i]
		if p, err := member.ParsePod(c.Name, pod); err == nil {
			o.addPod(p)
		}
		var cm corev1.ConfigMap
		missing := reader.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: member.MountedTrust(pod)}, &cm)
		trust, damaged := certs.ParseTrust(c.Name, &cm)
		o.trusted, o.trustUnknown = append(o.trusted, trust.Client...), o.trustUnknown || missing != nil || damaged != nil
	}
	leader := slices.IndexFunc(o.pods, func(p state.Pod) bool { return p.Name == ptr.Deref(c.Status.Leader, "") })
	if leader > 0 {
		o.pods[0], o.pods[leader] = o.pods[leader], o.pods[0]
	}
	return nil
}

// addPod adds a member's Pod to the observation. A Pod without certificates counts as plainMember even if it is
// terminating or a learner, because it still answers the operator's probes.
func (o *observation) addPod(p state.Pod) {
	if !p.HasCertificates() && !p.Finished {
		o.plainMember = true
	}
	if p.ContainerID != "" {
		o.containers = append(o.containers, p.ContainerID)
	}
	if p.Voter && p.IP != "" && !p.Terminating {
		o.pods = append(o.pods, p)
	}
}

// readEtcdUsers reads the users from the first member that answers, and returns the connection to it.
func (r *Reconciler) readEtcdUsers(ctx context.Context, o *observation) (Etcd, error) {
	key := client.ObjectKeyFromObject(o.cluster).String()
	failure := errors.New("no voting member is running")
	for _, pod := range o.pods {
		member, err := r.Dial(observe.Target(o.cluster, pod))
		if err != nil {
			return nil, err
		}
		o.store, err = member.Read(ctx, r.stores.Of(key))
		if err == nil && metadata.FormatID(o.store.ClusterID) == ptr.Deref(o.cluster.Status.ClusterID, "") {
			r.stores.Keep(key, o.store)
			return member, nil
		}
		member.Close()
		failure = cmp.Or(err, errors.New("the member belongs to another cluster"))
	}
	return nil, failure
}
