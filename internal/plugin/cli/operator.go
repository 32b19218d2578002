package cli

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// DeployedImage looks for the operator's Deployment in the namespace of its Lease.
func (p *Plugin) DeployedImage(ctx context.Context) (string, error) {
	namespace := OperatorNamespace
	if operator, err := p.Source.Operator(ctx); err == nil && operator != nil && operator.Namespace != "" {
		namespace = operator.Namespace
	}
	var list appsv1.DeploymentList
	if err := p.Source.Client.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		return "", errors.New(gather.Why(err))
	}
	for _, d := range list.Items {
		for _, container := range d.Spec.Template.Spec.Containers {
			if jobs.IsOperator(d.Spec.Template.Labels) && container.Name == OperatorContainer {
				return container.Image, nil
			}
		}
	}
	return "", errors.New("the operator is not installed in namespace " + namespace)
}

// OperatorContainer is the operator's own container, as opposed to injected ones (config/manager).
const OperatorContainer = "manager"

// OperatorNamespace is the operator's namespace, unless its Lease shows otherwise.
const OperatorNamespace = "quorate-system"
