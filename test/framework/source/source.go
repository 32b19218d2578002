// Package source runs an etcd that Quorate does not manage, and applications that use it while Quorate takes it over.
// It needs the local Kubernetes, because the applications connect from a node's network, through Services and DNS.
package source

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"net"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/test/framework"
)

// Name is the name of a source's Service and StatefulSet.
const Name = "old-etcd"

// callTimeout is generous, because a call may include checking a password on a busy machine.
const callTimeout = 10 * time.Second

// Source is an etcd behind the Service Name. After a takeover, the same Service leads to the new cluster.
type Source struct {
	Namespace string
	// Endpoint is the URL of the Service, or several URLs separated by commas.
	Endpoint string
	// RootPassword is empty if authentication is disabled.
	RootPassword string
	// Kubeconfig selects the user who runs the plugin. The default is the administrator.
	Kubeconfig string

	env     *framework.Environment
	tls     *tls.Config
	network *framework.NodeNetwork
	// autoSync is how often its applications replace their endpoints with the members' URLs; 0 means never.
	autoSync time.Duration
	// writeDelay is the time between the end of one put and the next.
	writeDelay time.Duration
	// manifest is empty if the caller runs the source.
	manifest string
}

// At describes an etcd that the caller runs behind the Service Name. A nil config means plain text.
func At(ctx context.Context, env *framework.Environment, namespace string, config *tls.Config) (*Source, error) {
	network, err := env.NodeNetwork(ctx, "")
	if err != nil {
		return nil, err
	}
	scheme := "http"
	if config != nil {
		scheme = "https"
	}
	return &Source{
		Namespace: namespace, Endpoint: fmt.Sprintf("%s://%s.%s.svc.cluster.local:2379", scheme, Name, namespace),
		env: env, tls: config, network: network, writeDelay: 20 * time.Millisecond,
	}, nil
}

// Through returns the same etcd for applications that have other endpoints, and may discover its members. They write
// less often, because several run at once.
func (s *Source) Through(autoSync time.Duration, endpoints ...string) *Source {
	other := *s
	other.Endpoint, other.autoSync, other.writeDelay = strings.Join(endpoints, ","), autoSync, 100*time.Millisecond
	return &other
}

// From returns the same etcd for applications in another network, such as a Pod's.
func (s *Source) From(network *framework.NodeNetwork) *Source {
	other := *s
	other.network = network
	return &other
}

// Connect returns etcd's Go client with its default settings, including its delays between connection attempts.
func (s *Source) Connect(ctx context.Context, endpoint, user, password string) (*clientv3.Client, error) {
	c, err := clientv3.New(clientv3.Config{
		Context: ctx, Endpoints: strings.Split(endpoint, ","), TLS: s.tls, Username: user, Password: password,
		AutoSyncInterval: s.autoSync, DialTimeout: callTimeout, Logger: zap.NewNop(),
		DialOptions: []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, to string) (net.Conn, error) {
			return s.network.Dial(ctx, to)
		})},
	})
	if err != nil {
		return nil, fmt.Errorf("connect to %s as %q: %w", endpoint, user, err)
	}
	return c, nil
}

// AsRoot calls do with a new connection to the endpoint that has all permissions.
func (s *Source) AsRoot(ctx context.Context, endpoint string, do func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	user := ""
	if s.RootPassword != "" {
		user = "root"
	}
	c, err := s.Connect(ctx, endpoint, user, s.RootPassword)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	return do(ctx, c)
}

// State is what a takeover may change in a source.
type State struct {
	ClusterID uint64
	Revision  int64
	Size      int64
	Alarms    []*etcdserverpb.AlarmMember
}

// ID is the cluster ID in the format of spec.adopt.takeOver.
func (s State) ID() string { return fmt.Sprintf("%x", s.ClusterID) }

// State asks the etcd at the endpoint.
func (s *Source) State(ctx context.Context, endpoint string) (state State, err error) {
	err = s.AsRoot(ctx, endpoint, func(ctx context.Context, c *clientv3.Client) error {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		alarms, err := c.AlarmList(ctx)
		if err != nil {
			return fmt.Errorf("list the alarms of %s: %w", endpoint, err)
		}
		status, err := etcdserverpb.NewMaintenanceClient(c.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{})
		if err != nil {
			return fmt.Errorf("get the status of %s: %w", endpoint, err)
		}
		state = State{status.Header.ClusterId, status.Header.Revision, status.DbSize, alarms.Alarms}
		return nil
	})
	return state, err
}

// Serves waits until the Service leads to an etcd with a quorum.
func (s *Source) Serves(ctx context.Context) error {
	return framework.Eventually(ctx, func(ctx context.Context) string {
		if _, err := s.State(ctx, s.Endpoint); err != nil {
			return err.Error()
		}
		return ""
	})
}

// Fill writes so many megabytes of random data, in values of 10 kB.
func (s *Source) Fill(ctx context.Context, megabytes int) error {
	return s.AsRoot(ctx, s.Endpoint, func(_ context.Context, c *clientv3.Client) error {
		value := make([]byte, 10_000)
		for i := range megabytes {
			var puts []clientv3.Op
			for j := range 100 {
				_, _ = rand.Read(value) // never fails
				puts = append(puts, clientv3.OpPut(fmt.Sprintf("/filler/%d/%d", i, j), string(value)))
			}
			if _, err := c.Txn(ctx).Then(puts...).Commit(); err != nil {
				return fmt.Errorf("fill the source: %w", err)
			}
		}
		return nil
	})
}
