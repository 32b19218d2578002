package main

import (
	"context"
	"fmt"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// route is how a client addresses the cluster. It is part of the names of that client's figures.
type route string

const (
	// byEndpoints knows each member: by status.endpoints, or by the StatefulSet's Pod names.
	byEndpoints route = ""
	// byService knows only the client Service.
	byService route = ", through the Service"
)

func routes() []route { return []route{byEndpoints, byService} }

func (r route) String() string {
	if r == byService {
		return "Service"
	}
	return "endpoints"
}

func (s *stage) serviceAddress() string {
	return fmt.Sprintf("%s.%s.svc:%d", metadata.ClientServiceName(clusterName), s.observer.namespace, metadata.ClientPort)
}

// connect returns etcd's Go client with its default settings, including gRPC's growing backoff between dials. It
// connects from a node, through the cluster's DNS and kube-proxy. members is how many endpoints it knows.
func (s *stage) connect(
	ctx context.Context, r route, members int, settings ...func(*clientv3.Config),
) (*clientv3.Client, error) {
	show, err := s.observer.credentials(ctx)
	if err != nil {
		return nil, err
	}
	scheme, config := "https://", clientv3.Config{
		Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithContextDialer(s.network.Dial)},
	}
	if show.plain() {
		scheme = "http://"
	} else if config.TLS, err = show.config(); err != nil {
		return nil, err
	}
	config.Endpoints = []string{scheme + s.serviceAddress()}
	if r == byEndpoints {
		if config.Endpoints, err = s.subject.endpoints(ctx, members); err != nil {
			return nil, err
		}
	}
	for _, set := range settings {
		set(&config)
	}
	return clientv3.New(config)
}

func (s operated) endpoints(ctx context.Context, members int) ([]string, error) {
	c, err := s.observer.cluster(ctx)
	if err != nil {
		return nil, err
	}
	if len(c.Status.Endpoints) < members {
		return nil, fmt.Errorf("status.endpoints does not list %d members", members)
	}
	return c.Status.Endpoints[:members], nil
}

func (s *byHand) endpoints(_ context.Context, members int) ([]string, error) {
	var urls []string
	for slot := range members {
		host := metadata.PeerHost(s.manifest.Namespace, clusterName, slot)
		urls = append(urls, fmt.Sprintf("%s://%s:%d", s.manifest.Scheme(), host, metadata.ClientPort))
	}
	return urls, nil
}
