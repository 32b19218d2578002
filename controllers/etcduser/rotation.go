package etcduser

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Of returns the cluster's EtcdUsers that a rotation of the cluster's client CA must wait for.
// Invariant: these are all users that have a certificate and any permission, even if they request more.
func Of(ctx context.Context, cached client.Reader, c *v1alpha1.EtcdCluster) ([]state.User, error) {
	all, err := access.UsersOf(ctx, cached, client.ObjectKeyFromObject(c))
	if err != nil || whyNoCACanSign(c) != nil {
		return nil, err
	}
	enforced := permissions.WantsAuthentication(c) || permissions.HasAuthentication(c)
	var users []state.User
	for i := range all {
		u := &all[i]
		if has := permissions.Effective(c, u); u.Status.Issuer == nil || !has.HasPermissions() || (!has.All && !enforced) {
			continue
		}
		users = append(users, state.User{
			Name: u.Namespace + "/" + u.Name, Holds: u.Status.Issuer.ID, Since: u.Status.Issuer.Since.Time,
			Created: u.CreationTimestamp.Time,
		})
	}
	return users, nil
}
