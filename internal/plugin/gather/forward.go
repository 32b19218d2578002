package gather

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/httpclient"
)

const (
	loopback = "127.0.0.1"
	// pause is the time between two attempts to reach a Pod again.
	pause = time.Second
)

// Forward is a port forward to a Pod.
type Forward struct {
	cancel context.CancelFunc
	ended  chan struct{}
	local  map[int]string
}

// Address is where the Pod's port is reached on this machine.
func (f *Forward) Address(port int) string { return f.local[port] }

// Ended is closed when the connection is lost.
func (f *Forward) Ended() <-chan struct{} { return f.ended }

// Close ends the connection.
func (f *Forward) Close() { f.cancel() }

// Forward forwards free loopback ports to the Pod's ports until the context is canceled.
func (s *Reader) Forward(ctx context.Context, pod *corev1.Pod, ports ...int) (*Forward, error) {
	var wanted []string
	for _, port := range ports {
		wanted = append(wanted, "0:"+strconv.Itoa(port))
	}
	return s.forward(ctx, pod, wanted)
}

// Keep forwards a fixed local address to a Pod's port until the context is canceled. It reconnects when the Pod is
// restarted or recreated.
func (s *Reader) Keep(ctx context.Context, pod *corev1.Pod, port int) (string, error) {
	forward, err := s.Forward(ctx, pod, port)
	if err != nil {
		return "", err
	}
	address := forward.Address(port)
	_, local, err := net.SplitHostPort(address)
	if err != nil {
		return "", fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	go func() {
		for ctx.Err() == nil {
			if forward != nil {
				<-forward.Ended()
				forward.Close()
			}
			if !etcd.Sleep(ctx, pause) {
				return
			}
			var now corev1.Pod
			if err := s.Client.Get(ctx, client.ObjectKeyFromObject(pod), &now); err != nil {
				forward = nil
				continue
			}
			forward, _ = s.forward(ctx, &now, []string{local + ":" + strconv.Itoa(port)}) // it is tried again
		}
	}()
	return address, nil
}

func (s *Reader) forward(ctx context.Context, pod *corev1.Pod, wanted []string) (*Forward, error) {
	dialer, err := s.dialer(pod)
	if err != nil {
		return nil, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	ctx, cancel := context.WithCancel(ctx)
	f := &Forward{cancel: cancel, ended: make(chan struct{}), local: map[int]string{}}
	ready := make(chan struct{})
	forwarder, err := portforward.NewOnAddressesForStreamingWithContext(ctx, dialer, []string{loopback}, wanted, ready,
		io.Discard, io.Discard)
	if err != nil {
		cancel()
		return nil, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	failed := make(chan error, 1)
	go func() {
		failed <- forwarder.ForwardPorts()
		close(f.ended)
	}()
	select {
	case <-ready:
	case err := <-failed:
		cancel()
		return nil, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	case <-ctx.Done():
		cancel()
		return nil, fmt.Errorf("reach Pod %s: %w", pod.Name, ctx.Err())
	}
	opened, err := forwarder.GetPorts()
	if err != nil {
		cancel()
		return nil, fmt.Errorf("reach Pod %s: %w", pod.Name, err)
	}
	for _, p := range opened {
		f.local[int(p.Remote)] = net.JoinHostPort(loopback, strconv.Itoa(int(p.Local)))
	}
	return f, nil
}

// dialer speaks as kubectl does: by WebSockets, or by SPDY where a proxy or an older Kubernetes has none.
func (s *Reader) dialer(pod *corev1.Pod) (httpstream.Dialer, error) {
	url := s.subresource(pod, "portforward").URL()
	transport, upgrader, err := spdy.RoundTripperFor(s.Config)
	if err != nil {
		return nil, fmt.Errorf("SPDY: %w", err)
	}
	older := spdy.NewDialerForStreaming(upgrader, httpclient.New(transport), http.MethodPost, url)
	newer, err := portforward.NewSPDYOverWebsocketDialerForStreaming(url, s.Config)
	if err != nil {
		return nil, fmt.Errorf("WebSockets: %w", err)
	}
	return portforward.NewFallbackDialerForStreaming(newer, older, needsSPDY), nil
}

// subresource begins a request to run a command in a Pod, or to forward its ports.
func (s *Reader) subresource(pod *corev1.Pod, name string) *rest.Request {
	return s.Core.RESTClient().Post().Resource("pods").Namespace(pod.Namespace).Name(pod.Name).SubResource(name)
}

// needsSPDY reports whether a proxy or an older Kubernetes has refused WebSockets.
func needsSPDY(err error) bool {
	return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
}
