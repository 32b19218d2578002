package observe

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// readAliases finds out who owns the Services in spec.clientService.aliases. They matter only once clients may connect.
func (o *Observer) readAliases(ctx context.Context, reader client.Reader, c *state.Cluster) error {
	if !c.Formed() {
		return nil
	}
	for _, name := range certs.Aliases(c.Object) {
		var svc corev1.Service
		err := get(ctx, reader, c, name, &svc)
		if apierrors.IsNotFound(err) {
			err = get(ctx, o.Live, c, name, &svc) // the cache holds only Services with the operator's label
		}
		switch {
		case apierrors.IsNotFound(err):
			c.Aliases = append(c.Aliases, state.Alias{Name: name})
		case err != nil:
			return fmt.Errorf("read the Service %s: %w", name, err)
		default:
			c.Aliases = append(c.Aliases, network.ParseAlias(c.Object, &svc))
		}
	}
	return nil
}
