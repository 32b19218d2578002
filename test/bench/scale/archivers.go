package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	archive "github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func isArchiver(pod *corev1.Pod) bool {
	return pod.Labels[metadata.ComponentLabel] == jobs.ComponentArchiver
}

// deployments is the controller that keeps one Pod for each archiver's Deployment.
type deployments struct{ client client.Client }

// Reconcile recreates the Pod when the template has changed.
func (c deployments) Reconcile(ctx context.Context, d *appsv1.Deployment) (ctrl.Result, error) {
	pod, present := &corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}, &corev1.Pod{}
	hash := fmt.Sprintf("%.4x", sha256.Sum256([]byte(d.Spec.Template.String())))
	pod.Namespace, pod.Name, pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = d.Namespace, d.Name, hash
	if err := ctrl.SetControllerReference(d, pod, c.client.Scheme()); err != nil {
		return ctrl.Result{}, err
	}
	switch {
	case c.client.Get(ctx, client.ObjectKeyFromObject(pod), present) != nil:
		return ctrl.Result{}, client.IgnoreAlreadyExists(c.client.Create(ctx, pod))
	case present.Labels[appsv1.DefaultDeploymentUniqueLabelKey] != hash:
		return ctrl.Result{}, c.client.Delete(ctx, present, client.Preconditions{UID: &present.UID})
	default:
		return ctrl.Result{}, nil
	}
}

// runArchiver serves the report of an archiver that is up to date, unless its uploads fail.
func (k kubelets) runArchiver(ctx context.Context, pod *corev1.Pod) error {
	c, cluster := k.container(pod), clusterOf(pod)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.archiver == nil {
		listener, err := c.wire.listen(fmt.Sprint(c.ip, ":", jobs.ArchiverPort))
		if err != nil {
			return err
		}
		c.archiver = &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			r := archive.Report{Lineage: "first", Until: time.Now(), Revision: 1, From: time.Unix(1e9, 0)}
			if k.fault.Load().uploadsFail.has(cluster) {
				r.Blocked, r.Problem, r.Fault = true, "access denied", archive.FaultRefused
			}
			_ = json.NewEncoder(w).Encode(r) // the reader may have gone
		})}
		go c.archiver.Serve(listener) //nolint:errcheck // it ends with the Pod
	}
	if pod.Status.PodIP != "" {
		return nil
	}
	pod.Status.Phase, pod.Status.PodIP = corev1.PodRunning, c.ip
	return k.client.Status().Update(ctx, pod)
}
