package life

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
)

func (l *life) createUser(ctx context.Context) error {
	access := fmt.Sprintf(`{"access": {"users": [{"namespaces": [%q], "allRights": true}]}}`, l.Namespace)
	if err := edit(access)(l, ctx); err != nil {
		return err
	}
	return l.create(ctx, &v1alpha1.EtcdUser{}, fmt.Sprintf(`{"clusterName": %q, "allRights": true}`, cluster.Name))
}

// becomeUser gives the clients the certificate of the EtcdUser, for the rest of the life.
func (l *life) becomeUser(ctx context.Context) error {
	var user v1alpha1.EtcdUser
	if err := l.Client.Get(ctx, l.Key(cluster.Name), &user); err != nil {
		return err
	}
	if err := requireTrue(user.Status.Conditions, v1alpha1.ConditionReady); err != nil {
		return fmt.Errorf("the EtcdUser: %w", err)
	}
	l.pool.Use(user.Name + "-etcd")
	return nil
}
