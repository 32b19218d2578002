package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// redial is eager, so that a gap measures the cluster and not the patience of gRPC.
var redial = grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: 200 * time.Millisecond, Multiplier: 1, MaxDelay: 200 * time.Millisecond},
	MinConnectTimeout: 2 * time.Second,
}

// Pool has one connection to each member. It connects again when the Pod or the certificate changes.
type Pool struct {
	cluster *Cluster

	mu     sync.Mutex
	secret string
	open   map[string]connection
}

type connection struct {
	*clientv3.Client
	madeFrom string
}

// NewPool connects with the client Secret of the cluster. Close it.
func (c *Cluster) NewPool() *Pool {
	return &Pool{cluster: c, secret: certs.ClientSecretName(Name), open: map[string]connection{}}
}

// Use takes the certificate from another Secret from now on.
func (p *Pool) Use(secret string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.secret = secret
}

// Client is connected to this member only.
func (p *Pool) Client(member string) (*clientv3.Client, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	o := p.cluster.Objects()
	if pod := o.SourcePod(member); pod != nil && pod.Status.PodIP != "" {
		return p.reuse(member, fmt.Sprintln(pod.UID, pod.Status.PodIP),
			func() (*clientv3.Client, error) { return connectToSource(pod) })
	}
	pod, i := o.Pod(member), slices.IndexFunc(o.secrets.Items, func(s corev1.Secret) bool { return s.Name == p.secret })
	if pod == nil || pod.Status.PodIP == "" || i < 0 {
		p.drop(member)
		return nil, fmt.Errorf("%s has no address, or the Secret %s is missing", member, p.secret)
	}
	return p.reuse(member, fmt.Sprintln(pod.UID, pod.Status.PodIP, o.secrets.Items[i].ResourceVersion),
		func() (*clientv3.Client, error) { return connect(pod, &o.secrets.Items[i]) })
}

// reuse dials only if the open connection was made from something else. The caller holds the lock.
func (p *Pool) reuse(member, madeFrom string, dial func() (*clientv3.Client, error)) (*clientv3.Client, error) {
	if p.open[member].madeFrom != madeFrom {
		p.drop(member)
		etcd, err := dial()
		if err != nil {
			return nil, fmt.Errorf("connect to %s: %w", member, err)
		}
		p.open[member] = connection{etcd, madeFrom}
	}
	return p.open[member].Client, nil
}

func connect(pod *corev1.Pod, secret *corev1.Secret) (*clientv3.Client, error) {
	certificate, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(secret.Data["ca.crt"])
	slot, _ := metadata.ParseSlot(Name, pod.Name)
	host := metadata.PeerHost(pod.Namespace, Name, slot)
	return clientv3.New(clientv3.Config{
		Endpoints:   []string{net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(metadata.ClientPort))},
		TLS:         &tls.Config{Certificates: []tls.Certificate{certificate}, RootCAs: roots, ServerName: host},
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(redial), grpc.WithAuthority(host)},
		Logger:      zap.NewNop(), DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 10 * time.Second,
	})
}

// Drop closes the connection to a member.
func (p *Pool) Drop(member string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.drop(member)
}

func (p *Pool) drop(member string) {
	if c, found := p.open[member]; found {
		go func() { _ = c.Close() }() // it waits for a member that may be silent
		delete(p.open, member)
	}
}

// Close closes all connections.
func (p *Pool) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for member := range p.open {
		p.drop(member)
	}
}
