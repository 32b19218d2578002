package takeover

import (
	"context"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin/importer"
)

// keptNoData reports whether the source is known to lose its data when it stops.
func (a *adopter) keptNoData() bool {
	if a.old.set != nil {
		return a.old.ephemeral()
	}
	return a.recordedEphemeral() || slices.ContainsFunc(a.old.pods, importer.LosesData)
}

func (a *adopter) recordedEphemeral() bool {
	return a.cluster.Annotations[importer.AnnotationEphemeralSource] == "true"
}

// recordEphemeral notes on the EtcdCluster whether the source's Pods lose their data. Once they are deleted, nothing
// else may show that.
func (a *adopter) recordEphemeral(ctx context.Context) error {
	ephemeral := slices.ContainsFunc(a.old.pods, importer.LosesData)
	if len(a.old.pods) == 0 || ephemeral == a.recordedEphemeral() {
		return nil
	}
	edited := a.cluster.DeepCopy()
	metav1.SetMetaDataAnnotation(&edited.ObjectMeta, importer.AnnotationEphemeralSource, strconv.FormatBool(ephemeral))
	return patchTo(ctx, a.Source.Client, a.cluster, edited)
}

// findStoppedPods finds the Pods that a stopped source would start with, if a Deployment runs it.
func (a *adopter) findStoppedPods(ctx context.Context) error {
	if a.old.set != nil || len(a.old.pods) > 0 {
		return nil
	}
	var deployments appsv1.DeploymentList
	optional(a.Plugin, a.Source.Client.List(ctx, &deployments, client.InNamespace(a.Namespace)))
	var pods []corev1.Pod
	for _, d := range deployments.Items {
		meta := metav1.ObjectMeta{Name: d.Name, Labels: d.Spec.Template.Labels}
		pods = append(pods, corev1.Pod{ObjectMeta: meta, Spec: d.Spec.Template.Spec})
	}
	services, err := services(ctx, a.Plugin)
	a.old.pods = importer.PodsBehind(a.cluster.Spec.Adopt.Endpoints, services, pods)
	return err
}
