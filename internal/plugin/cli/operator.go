package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

// OperatorContainer is the operator's own container, as opposed to injected ones (config/manager).
const OperatorContainer = "manager"

// OperatorNamespace is the operator's default namespace.
const OperatorNamespace = gather.OperatorNamespace

// DeployedImage returns the image of the operator's Deployment. Any namespace can create a Deployment and a Lease that
// look like the operator's, and the image may run with another namespace's Secrets. So the default namespace wins,
// even if its operator is down. Next is an operator that runs in the current namespace, which has those Secrets anyway.
// Otherwise, all namespaces with a Lease must agree.
func (p *Plugin) DeployedImage(ctx context.Context) (string, error) {
	image, errDefault := p.findImageIn(ctx, OperatorNamespace)
	if image != "" {
		return image, nil
	}
	leases, err := p.Source.OperatorLeases(ctx)
	if client.IgnoreNotFound(err) != nil && !gather.Forbidden(err) {
		return "", errors.New(gather.Why(err))
	}
	if own := p.findOwnImage(ctx, leases); own != "" {
		return own, nil
	}
	image, err = p.findAgreedImage(ctx, leases)
	switch {
	case image != "" || err != nil:
		return image, err
	case errDefault != nil:
		return "", errDefault
	default:
		return "", errors.New("the operator is not installed in namespace " + OperatorNamespace)
	}
}

// findOwnImage returns the image of an operator that runs in the current namespace; empty if none is found.
func (p *Plugin) findOwnImage(ctx context.Context, leases []view.Operator) string {
	for _, lease := range leases {
		if lease.Namespace == p.Namespace && !lease.Silent(p.Source.Now()) {
			image, _ := p.findImageIn(ctx, p.Namespace) // findAgreedImage reports the error
			return image
		}
	}
	return ""
}

// findAgreedImage returns the image that all operators with these Leases have; empty if none has a Deployment. A
// namespace that cannot be read may hold the real operator, so it is an error. That holds for an old
// Lease too, because an operator that is down looks like one that has moved.
func (p *Plugin) findAgreedImage(ctx context.Context, leases []view.Operator) (string, error) {
	images := sets.New[string]()
	var candidates []string
	for _, lease := range leases {
		image, err := p.findImageIn(ctx, lease.Namespace)
		if err != nil && lease.Silent(p.Source.Now()) {
			return "", fmt.Errorf("%w; if the operator has moved from there, delete its old Lease", err)
		}
		if err != nil {
			return "", err
		}
		if image != "" {
			images.Insert(image)
			candidates = append(candidates, view.Clean(image)+" in "+lease.Namespace)
		}
	}
	if images.Len() > 1 {
		return "", fmt.Errorf("several namespaces claim to run the operator: %s", strings.Join(candidates, ", "))
	}
	image, _ := images.PopAny()
	return image, nil
}

// findImageIn returns the image of the operator's Deployment in the namespace; empty if there is none.
func (p *Plugin) findImageIn(ctx context.Context, namespace string) (string, error) {
	var list appsv1.DeploymentList
	if err := p.Source.Client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		return "", fmt.Errorf("%s in namespace %s", gather.Why(err), namespace)
	}
	for _, d := range list.Items {
		for _, container := range d.Spec.Template.Spec.Containers {
			if jobs.IsOperator(d.Spec.Template.Labels) && container.Name == OperatorContainer {
				return container.Image, nil
			}
		}
	}
	return "", nil
}
