package scenario

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/traffic"
)

// createUser switches authentication on, with a user who has the keys of the clients and no others.
func (s *scenario) createUser(ctx context.Context) error {
	access := fmt.Sprintf(`{"access": {"authentication": "Enabled", "users": [{"namespaces": [%q], "prefixes": [%q]}]}}`,
		s.Namespace, traffic.Prefix)
	if err := edit(access)(s, ctx); err != nil {
		return err
	}
	return s.create(ctx, &v1alpha1.EtcdUser{}, fmt.Sprintf(
		`{"clusterName": %q, "permissions": [{"prefix": %q, "access": "ReadWrite"}]}`, cluster.Name, traffic.Prefix))
}

// becomeUser gives the clients the certificate of the EtcdUser, for the rest of the scenario.
func (s *scenario) becomeUser(ctx context.Context) error {
	var user v1alpha1.EtcdUser
	if err := s.Client.Get(ctx, s.Key(cluster.Name), &user); err != nil {
		return err
	}
	if err := requireTrue(user.Status.Conditions, v1alpha1.ConditionReady); err != nil {
		return fmt.Errorf("the EtcdUser: %w", err)
	}
	s.pool.Use(user.Name + "-etcd")
	s.restricted = true
	return nil
}

// userKeepsPermissions fails unless each member that serves gives the user its prefix, and refuses another key.
func (s *scenario) userKeepsPermissions(ctx context.Context) error {
	if !s.restricted {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	for _, m := range s.Look().Serving() {
		etcd, err := s.pool.Client(m.Name)
		if err == nil {
			_, err = etcd.Get(ctx, traffic.Prefix)
		}
		if err != nil {
			return fmt.Errorf("the user cannot read through %s: %w", m.Name, err)
		}
		if _, err := etcd.Get(ctx, "/other"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
			return errors.Join(fmt.Errorf("%s does not refuse the user a key outside of its prefix", m.Name), err)
		}
	}
	return nil
}
