package access

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestReach_ReadsAtOnceAndKeepsTheOrderOfErrors(t *testing.T) {
	t.Parallel()
	secure := kubetest.Cluster(v1alpha1.TLSManaged)
	for name, row := range map[string]struct {
		objects []client.Object
		want    string
	}{
		"nothing exists":              {nil, "read EtcdCluster"},
		"no Secret and no Pods":       {[]client.Object{secure}, "read the client certificate"},
		"no Pods":                     {kubetest.NewTLS(t, secure, time.Now()).Objects(), "no member of demo is running"},
		"plain text needs no Secrets": {[]client.Object{kubetest.Cluster(v1alpha1.TLSDisabled)}, "no member of demo is running"},
	} {
		synctest.Test(t, func(t *testing.T) {
			p, began := clitest.Distant(t, kubetest.New(t, row.objects...), ""), time.Now()
			_, err := Reach(t.Context(), p, "demo", "")
			if trips := time.Since(began) / clitest.RoundTrip; trips != 1 || err == nil || !strings.Contains(err.Error(), row.want) {
				t.Errorf("%s: got %v after %d round trips, want %q after one", name, err, trips, row.want)
			}
		})
	}
}

func TestPreferCurrent_TakesOneRoundTripOverThePingsConnection(t *testing.T) {
	t.Parallel()
	callers, other := make(chan string, 3), make(chan struct{})
	// After the ping, the member answers only while two requests are in flight.
	inPairs := func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, answer grpc.UnaryHandler) (any, error) {
		caller, _ := peer.FromContext(ctx)
		callers <- caller.Addr.String()
		if len(callers) == 1 {
			return answer(ctx, request)
		}
		select {
		case other <- struct{}{}:
		case <-other:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		return answer(ctx, request)
	}
	a, m := &Connection{}, (&fakeMember{revision: 7}).serve(t, grpc.UnaryInterceptor(inPairs))
	var err error
	if m.conn, err = a.ping(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	a.Members = []Member{m}
	if !a.PreferCurrent(t.Context()) || a.Members[0].revision != 7 {
		t.Fatalf("the member got no two requests at once: %+v", a.Members[0])
	}
	if ping, first, second := <-callers, <-callers, <-callers; first != ping || second != ping {
		t.Errorf("the requests came from %s, %s and %s, want one connection", ping, first, second)
	}
}
