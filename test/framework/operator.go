package framework

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// What config/default calls the operator.
const (
	OperatorNamespace  = "quorate-system"
	OperatorDeployment = "quorate-controller-manager"
	// OperatorReplicas are the leader and its standby.
	OperatorReplicas = 2
	// OperatorUser is the operator as the API server's audit log names it.
	OperatorUser = "system:serviceaccount:" + OperatorNamespace + ":quorate-controller-manager"
)

// OperatorSelector selects the operator's Pods.
func OperatorSelector() client.MatchingLabels {
	return client.MatchingLabels{"app.kubernetes.io/name": "quorate", "app.kubernetes.io/component": "controller-manager"}
}

// RequireOperator returns an error that says what to do unless the operator runs in a Pod.
func (e *Environment) RequireOperator(ctx context.Context) error {
	d := &appsv1.Deployment{}
	err := e.Client.Get(ctx, client.ObjectKey{Namespace: OperatorNamespace, Name: OperatorDeployment}, d)
	switch {
	case apierrors.IsNotFound(err):
		return errors.New("the operator is not installed: run \"make deploy\"")
	case err != nil:
		return fmt.Errorf("look for the operator: %w", err)
	case d.Status.AvailableReplicas == 0:
		return fmt.Errorf("no Pod of the operator is available: see \"kubectl -n %s describe pods\"", OperatorNamespace)
	default:
		return nil
	}
}

// StartOperator undoes ScaleOperator, and waits until a replica leads. The standby may still be starting.
func (e *Environment) StartOperator(ctx context.Context) error {
	if err := e.setOperatorReplicas(ctx, OperatorReplicas); err != nil {
		return err
	}
	_, err := e.awaitLeader(ctx)
	return err
}

func (e *Environment) setOperatorReplicas(ctx context.Context, replicas int) error {
	_, err := e.Run(ctx, e.Kubectl("-n", OperatorNamespace, "scale", "deployment/"+OperatorDeployment,
		fmt.Sprintf("--replicas=%d", replicas))...)
	return err
}

// ScaleOperator sets how many operators there are and waits until the others are gone: zero switches it off.
func (e *Environment) ScaleOperator(ctx context.Context, replicas int) error {
	if err := e.setOperatorReplicas(ctx, replicas); err != nil {
		return err
	}
	return Eventually(ctx, func(ctx context.Context) string {
		pods, err := e.OperatorPods(ctx)
		if err != nil {
			return err.Error()
		}
		ready := 0
		for _, p := range pods {
			if PodReady(&p) {
				ready++
			}
		}
		if len(pods) != replicas || ready != replicas {
			return fmt.Sprintf("%d operator Pods of which %d are ready, want %d", len(pods), ready, replicas)
		}
		return ""
	})
}

// OperatorPods are the operator's Pods, those that are ending included.
func (e *Environment) OperatorPods(ctx context.Context) ([]corev1.Pod, error) {
	var pods corev1.PodList
	if err := e.Client.List(ctx, &pods, client.InNamespace(OperatorNamespace), OperatorSelector()); err != nil {
		return nil, fmt.Errorf("list the operator's Pods: %w", err)
	}
	return pods.Items, nil
}

// OperatorPod is the Pod of the leading operator. It waits while the Lease has no holder, or one that is being deleted.
func (e *Environment) OperatorPod(ctx context.Context) (*corev1.Pod, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return e.awaitLeader(ctx)
}

func (e *Environment) awaitLeader(ctx context.Context) (*corev1.Pod, error) {
	var leader *corev1.Pod
	err := Eventually(ctx, func(ctx context.Context) string {
		var lease coordinationv1.Lease
		errLease := e.Client.Get(ctx, client.ObjectKey{Namespace: OperatorNamespace, Name: metadata.OperatorLease}, &lease)
		pods, err := e.OperatorPods(ctx)
		if err := errors.Join(errLease, err); err != nil {
			return err.Error()
		}
		if leader = LeaseHolder(&lease, pods); leader == nil {
			return fmt.Sprintf("none of the operator's %d Pods leads: the Lease is held by %q", len(pods),
				ptr.Deref(lease.Spec.HolderIdentity, ""))
		}
		return ""
	})
	return leader, err
}

// LeaseHolder returns the Pod that holds the operator's Lease; nil if there is none, or it is being deleted.
func LeaseHolder(lease *coordinationv1.Lease, pods []corev1.Pod) *corev1.Pod {
	// controller-runtime's identity is HOSTNAME_UUID.
	name, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
	for i, pod := range pods {
		if pod.Name == name && pod.DeletionTimestamp == nil {
			return &pods[i]
		}
	}
	return nil
}

// MoveOperatorOff deletes each leading operator on the node, until one on another node leads. A standby may remain.
func (e *Environment) MoveOperatorOff(ctx context.Context, node string) error {
	for {
		leader, err := e.OperatorPod(ctx)
		if err != nil || leader.Spec.NodeName != node {
			return err
		}
		if err := client.IgnoreNotFound(e.Client.Delete(ctx, leader)); err != nil {
			return fmt.Errorf("move the operator off %s: %w", node, err)
		}
	}
}

// KillOperator deletes the operator's Pods at once, as a crash would. That includes the standby.
func (e *Environment) KillOperator(ctx context.Context) error {
	err := e.Client.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(OperatorNamespace), OperatorSelector(),
		client.GracePeriodSeconds(0))
	if err != nil {
		return fmt.Errorf("delete the operator's Pods: %w", err)
	}
	return nil
}

// OperatorLog is the end of the replicas' logs, in time order: at most so many lines, only those that contain about.
func (e *Environment) OperatorLog(ctx context.Context, about string, lines int) string {
	pods, err := e.OperatorPods(ctx)
	if err != nil {
		return err.Error()
	}
	var dated, unread []string
	for _, p := range pods {
		log, err := e.datedLog(ctx, &p)
		if err != nil {
			unread = append(unread, fmt.Sprintf("(no log of %s: %v)", p.Name, err))
			continue
		}
		dated = slices.AppendSeq(dated, strings.Lines(log))
	}
	slices.Sort(dated)
	var found []string
	for _, line := range dated {
		if _, text, _ := strings.Cut(line, " "); strings.Contains(text, about) {
			found = append(found, strings.TrimSpace(text))
		}
	}
	return strings.Join(append(found[max(0, len(found)-lines):], unread...), "\n")
}

// datedLog returns a Pod's log with the time before each line. A Pod that has not started has logged nothing.
func (e *Environment) datedLog(ctx context.Context, pod *corev1.Pod) (string, error) {
	if pod.Status.Phase == corev1.PodPending {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second) // a standby's node may be down
	defer cancel()
	options := &corev1.PodLogOptions{Timestamps: true}
	log, err := e.Clientset.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx)
	return string(log), err
}
