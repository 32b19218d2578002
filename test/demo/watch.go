package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// scaleVariable multiplies all timeouts, as it does in hack/kube.
const scaleVariable = "TIMEOUT_SCALE"

func scaled(timeout time.Duration, scale string) (time.Duration, error) {
	if scale == "" {
		return timeout, nil
	}
	factor, err := strconv.ParseFloat(scale, 64)
	if err == nil && factor >= 0.001 && factor <= 100 {
		return time.Duration(float64(timeout) * factor), nil
	}
	return 0, fmt.Errorf("%s is %q: set it to a number from 0.001 to 100, such as 5", scaleVariable, scale)
}

// within runs a step with its timeout.
func (d *demo) within(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, d.patience)
	defer cancel()
	err := do(ctx)
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("%w\nThe timeout is %s. On a slow machine, raise %s, which multiplies it",
			err, d.patience, scaleVariable)
	}
	return err
}

// eventually waits until check finds nothing missing. It gives up early if the nodes cannot get an image.
func (d *demo) eventually(ctx context.Context, check func(context.Context) string) error {
	var fatal error
	grace := d.patience / 9
	next := time.Now().Add(grace)
	err := framework.Eventually(ctx, func(ctx context.Context) string {
		missing := check(ctx)
		if missing != "" && time.Now().After(next) {
			next = time.Now().Add(3 * time.Second)
			if fatal = missingImage(d.neededPods(ctx), time.Now().Add(-grace)); fatal != nil {
				return ""
			}
		}
		return missing
	})
	return errors.Join(err, fatal)
}

// neededPods are the demo's Pods and the operator's newest, because an older one may be left from a failed attempt.
// It ignores errors, which the caller's own check reports.
func (d *demo) neededPods(ctx context.Context) []corev1.Pod {
	var own, operator corev1.PodList
	_ = d.env.Client.List(ctx, &own, client.InNamespace(namespace))
	_ = d.env.Client.List(ctx, &operator, framework.OperatorSelector())
	if len(operator.Items) == 0 {
		return own.Items
	}
	return append(own.Items, slices.MaxFunc(operator.Items, func(a, b corev1.Pod) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	}))
}

// missingImage reports a Pod that still cannot pull its image. Newer Pods get time for a retry.
func missingImage(pods []corev1.Pod, createdBefore time.Time) error {
	reasons := []string{"ErrImagePull", "ImagePullBackOff", "InvalidImageName"}
	for _, p := range pods {
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			w := s.State.Waiting
			if w != nil && slices.Contains(reasons, w.Reason) && p.CreationTimestamp.Time.Before(createdBefore) {
				return fmt.Errorf("the Pod %s cannot pull %s: %s\nLoad that image onto the nodes, or let them reach its "+
					"registry. To use another image for the operator, push it with make publish and set IMG",
					p.Name, s.Image, w.Message)
			}
		}
	}
	return nil
}

func (d *demo) operatorReady(ctx context.Context) string {
	if missing := d.podReady(ctx, framework.OperatorSelector()); missing != "" {
		return "the operator: " + missing
	}
	return ""
}

func (d *demo) memberReady(ctx context.Context, member string) string {
	named := client.MatchingFields{"metadata.name": member}
	if missing := d.podReady(ctx, client.InNamespace(namespace), named); missing != "" {
		return member + ": " + missing
	}
	return ""
}

func (d *demo) podReady(ctx context.Context, scope ...client.ListOption) string {
	var pods corev1.PodList
	if err := d.env.Client.List(ctx, &pods, scope...); err != nil {
		return err.Error()
	}
	if !slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool { return framework.PodReady(&p) }) {
		return "no Pod is ready"
	}
	return ""
}

// follow prints a line for each change of the cluster's status, until check finds nothing missing.
func (d *demo) follow(ctx context.Context, check func(*v1alpha1.EtcdCluster) string) error {
	start := time.Now()
	return d.eventually(ctx, func(ctx context.Context) string {
		c := &v1alpha1.EtcdCluster{}
		if err := d.env.Client.Get(ctx, clusterKey, c); err != nil {
			return err.Error()
		}
		if line := summary(c.Status); line != d.shown {
			d.event(start, "%s", line)
			d.shown = line
		}
		return check(c)
	})
}

// summary is the quorum, the leader, and each member that is not a healthy voter. It is empty until there is a quorum
// to report.
func summary(s v1alpha1.EtcdClusterStatus) string {
	if s.Quorum == nil {
		return ""
	}
	parts := []string{s.Quorum.Summary + " voters healthy"}
	if strings.HasPrefix(s.Quorum.Summary, "0/") {
		return parts[0]
	}
	if leader := ptr.Deref(s.Leader, ""); leader != "" {
		parts = append(parts, leader+" leads")
	}
	for _, m := range s.Members {
		switch {
		case m.Role == v1alpha1.RoleLearner:
			parts = append(parts, m.Name+" joins as a learner")
		case m.Role == v1alpha1.RoleVoter && m.Health != v1alpha1.HealthHealthy:
			parts = append(parts, m.Name+" is not responding")
		}
	}
	return strings.Join(parts, ", ")
}
