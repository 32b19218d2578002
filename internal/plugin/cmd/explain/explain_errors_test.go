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
		rpctypes.ErrGRPCNoLeader: "election", rpctypes.ErrGRPCLeaderChanged: "election", raft.ErrProposalDropped: "election",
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

func TestExplain_ClientErrorWithACause(t *testing.T) {
	text, err := explain(`rpc error: code = DeadlineExceeded desc = context deadline exceeded: latest balancer error: `+
		`authentication handshake failed: tls: failed to verify certificate: x509: certificate signed by unknown authority`, 0)
	if err != nil || !strings.Contains(text, "clients/rejected-connections") {
		t.Errorf("the cause is not explained (%v):\n%s", err, text)
	}
}
