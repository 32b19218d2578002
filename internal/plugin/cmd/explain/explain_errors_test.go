package explain

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/raft/v3"
)

// The errors come from etcd's libraries, so a changed text fails this test.
func TestExplain_ClientErrors(t *testing.T) {
	for err, want := range map[error]string{
		rpctypes.ErrGRPCTimeout: "may have been applied", rpctypes.ErrGRPCTimeoutDueToLeaderFail: "may have been applied",
		rpctypes.ErrGRPCNoLeader: "election", rpctypes.ErrGRPCLeaderChanged: "election",
		raft.ErrProposalDropped: "was not applied", raft.ErrStopped: "Retry",
		rpctypes.ErrGRPCRequestTooLarge: "max-request-bytes", rpctypes.ErrGRPCTooManyOps: "max-txn-ops",
		rpctypes.ErrGRPCNoSpace: "alarm-nospace", rpctypes.ErrGRPCCorrupt: "alarm-corrupt",
		rpctypes.ErrGRPCCompacted: "list again", rpctypes.ErrGRPCFutureRev: "list again",
		rpctypes.ErrGRPCLeaseNotFound: "expired", rpctypes.ErrGRPCRequestTooManyRequests: "quorate top",
		rpctypes.ErrGRPCPermissionDenied: "prefix", rpctypes.ErrGRPCInvalidAuthToken: "Log in again",
		rpctypes.ErrGRPCAuthFailed: "password", rpctypes.ErrGRPCUserEmpty: "password",
		rpctypes.ErrGRPCStopped: "restart", context.DeadlineExceeded: "quorate status",
	} {
		plain := rpctypes.Error(err).Error()
		logLine := fmt.Sprintf(`{"level":"warn","target":"etcd-endpoints://0xc0/demo:2379","error":%q}`, err.Error())
		for _, printed := range []string{plain, "Error: " + plain, strings.TrimPrefix(plain, "etcdserver: "), logLine} {
			text, err := explain(printed, 80)
			if err != nil || !strings.Contains(strings.Join(strings.Fields(text), " "), want) || strings.Count(text, "\n") > 10 {
				t.Errorf("%s: want a short answer with %q (%v):\n%s", printed, want, err, text)
			}
		}
	}
}

// No library that we import exports these errors. They are from net/http, etcd's embed/serve.go, gRPC and the v2
// client.
func TestExplain_HTTPClientErrors(t *testing.T) {
	const (
		commonName = "CommonName of client sending a request against gateway will be ignored and not used as expected"
		v2Client   = "client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint"
	)
	for _, c := range []struct{ printed, want string }{
		{"404 page not found", "gateway is off"},
		{commonName, "withCommonName: false"},
		{v2Client, "v2 API"},
		{"415 Unsupported Media Type", "status.httpEndpoints"},
		{`invalid gRPC request content-type "application/json"`, "status.httpEndpoints"},
	} {
		logLine := "ERROR: request to https://demo-client:2379/v3/kv/range failed: " + c.printed + "\n"
		for _, printed := range []string{c.printed, logLine} {
			text, err := explain(printed, 80)
			words := strings.Join(strings.Fields(text), " ")
			if err != nil || !strings.Contains(words, c.want) || strings.Count(text, "\n") > 10 {
				t.Errorf("%s: want a short answer with %q (%v):\n%s", printed, c.want, err, text)
			}
		}
	}
}

func TestExplain_ClientErrorWithACause(t *testing.T) {
	text, err := explain(`rpc error: code = DeadlineExceeded desc = context deadline exceeded: latest balancer error: `+
		`authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority`, 0)
	if err != nil || !strings.Contains(text, "clients/rejected-connections") {
		t.Errorf("the cause is not explained (%v):\n%s", err, text)
	}
}
