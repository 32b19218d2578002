package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/plugin/view"
)

func restartCommand(p *plugin) *cobra.Command {
	var o changeOptions
	cmd := &cobra.Command{
		Use: "restart CLUSTER [MEMBER]", Short: "Perform a rolling restart, or restart one member",
		Long: "Restart all members one at a time, the leader last. Quorum is maintained throughout, except that a\n" +
			"single-member cluster is unavailable while it restarts.\n\n" +
			"With MEMBER, evict that member's Pod as a node drain would, once the PodDisruptionBudget allows\n" +
			"it. The operator recreates the Pod on the same volume.",
		Example: "  kubectl quorate restart demo\n  kubectl quorate restart demo demo-1",
		Args:    cobra.RangeArgs(1, 2), ValidArgsFunction: p.completeMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return p.restartMember(cmd.Context(), o, args[0], args[1])
			}
			return p.edit(cmd.Context(), o, edit{
				field: fieldRestartedAt,
				value: func(p *plugin) any { return p.source.Now().UTC().Format(time.RFC3339) },
				done:  asSpecified, result: "all members have restarted",
			}, args[0])
		},
	}
	o.addFlags(cmd)
	return cmd
}

// restartMember has Kubernetes evict the Pod. The operator's PodDisruptionBudget says when that may be.
func (p *plugin) restartMember(ctx context.Context, o changeOptions, name, member string) error {
	c, err := p.cluster(ctx, name)
	if err != nil {
		return err
	}
	if _, err := memberOf(c, member); err != nil {
		return err
	}
	if ptr.Deref(c.Spec.Paused, false) {
		return errors.New("the cluster is paused, so the Pod would not be recreated: kubectl quorate resume " + name)
	}
	var pod corev1.Pod
	if err := p.source.Client.Get(ctx, p.key(member), &pod); apierrors.IsNotFound(err) {
		return fmt.Errorf("%s has no Pod to restart: kubectl quorate status %s", member, name)
	} else if err != nil {
		return fmt.Errorf("read Pod %s: %w", member, err)
	}
	if err := p.keepsData(ctx, &pod, name); err != nil {
		return err
	}
	fmt.Fprintf(p.err, "$ echo '{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":%q}}' | "+
		"kubectl create --raw /api/v1/namespaces/%s/pods/%s/eviction -f -\n", member, pod.Namespace, member)
	if o.dryRun {
		return nil
	}
	since := p.source.Now()
	if err := p.evict(ctx, o, &pod, name); err != nil || o.noWait {
		return err
	}
	return p.follow(ctx, c, since, func(c *v1alpha1.EtcdCluster) (string, bool) {
		return member + " has restarted", p.runsAgain(ctx, c, &pod)
	})
}

// keepsData refuses to restart a member whose data would be deleted with its Pod.
func (p *plugin) keepsData(ctx context.Context, pod *corev1.Pod, cluster string) error {
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim == nil {
			continue
		}
		var pvc corev1.PersistentVolumeClaim
		err := p.source.Client.Get(ctx, p.key(volume.PersistentVolumeClaim.ClaimName), &pvc)
		if apierrors.IsNotFound(err) || err == nil && (pvc.DeletionTimestamp != nil ||
			pvc.Status.Phase == corev1.ClaimLost) {
			return fmt.Errorf("the volume of %s is lost or is being deleted, so it could not start again. Nothing "+
				"was changed. To replace it, run kubectl quorate replace %s %s", pod.Name, cluster, pod.Name)
		}
		return nil // a user who cannot read PVCs can still restart members
	}
	return fmt.Errorf("%s has ephemeral storage, so a restart would delete its data. Nothing was changed. To replace "+
		"it, run kubectl quorate replace %s %s", pod.Name, cluster, pod.Name)
}

// evict retries the eviction until the PodDisruptionBudget allows it, and reports progress.
func (p *plugin) evict(ctx context.Context, o changeOptions, pod *corev1.Pod, cluster string) error {
	said := ""
	for {
		err := p.source.Client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{
			ObjectMeta:    metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Name},
			DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
		})
		switch {
		case ctx.Err() != nil:
			fmt.Fprintf(p.err, "%s was not restarted.\n", pod.Name)
			return exit(1)
		case err == nil:
			return nil
		case !apierrors.IsTooManyRequests(err):
			return fmt.Errorf("evict Pod %s: %w", pod.Name, err)
		case o.noWait:
			return fmt.Errorf("%s cannot be evicted safely now, so it was not restarted: kubectl quorate status "+
				"%s", pod.Name, cluster)
		}
		if why := p.workOn(ctx, cluster); why != said {
			now := p.source.Now()
			fmt.Fprintf(p.err, "%s  %s cannot be evicted safely now: "+
				"%s\n", view.Clock(now), pod.Name, view.Local(why, now))
			said = why
		}
		select {
		case <-ctx.Done():
		case <-time.After(refresh):
		}
	}
}

// workOn is what the operator does with the cluster, or waits for.
func (p *plugin) workOn(ctx context.Context, cluster string) string {
	c, err := p.source.Cluster(ctx, p.key(cluster))
	if err == nil && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionProgressing) {
		return sentence(meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionProgressing).Message)
	}
	return "waiting for the other members"
}

// runsAgain reports whether the member has a new Pod and is healthy.
func (p *plugin) runsAgain(ctx context.Context, c *v1alpha1.EtcdCluster, former *corev1.Pod) bool {
	var pod corev1.Pod
	if p.source.Client.Get(ctx, p.key(former.Name), &pod) != nil || pod.UID == former.UID {
		return false
	}
	m, err := memberOf(c, former.Name)
	return err == nil && m.Health == v1alpha1.HealthHealthy && reasons.PodReady(&pod)
}
