package gather

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/plugin/view"
)

func TestRejections_GroupedByClientAndError(t *testing.T) {
	const expired = "x509: certificate has expired or is not yet valid"
	line := func(second int, message, remote, err string) string {
		return fmt.Sprintf(`1970-01-01T00:00:%02dZ {"msg":%q,"remote-addr":%q,"error":%q}`, second, message, remote, err)
	}
	got, err := parseRejections(strings.NewReader(strings.Join([]string{
		line(1, handshakeFailed, "[fd00::7]:1", "tls: failed to verify certificate: "+expired+": current time 1 is after 0"),
		line(2, handshakeFailed, "[fd00::7]:2", "tls: failed to verify certificate: "+expired+": current time 2 is after 0"),
		line(3, handshakeFailed, "10.0.0.8:1", "remote error: tls: bad certificate"),
		line(4, handshakeFailed, "10.0.0.9:1", "read tcp 10.0.0.1:2379->10.0.0.9:1: read: connection reset by peer"),
		line(5, "rejected connection on peer endpoint", "10.0.0.2:1", "remote error: tls: bad certificate"),
		`1970-01-01T00:00:06Z {"msg":"` + loginFailed + `","user":"ann","error":"auth: authentication failed"}`,
		"1970-01-01T00:00:07Z panic: not JSON",
	}, "\n")))
	want := []view.Rejection{
		{Address: "fd00::7", Error: expired, Count: 2, Last: time.Unix(2, 0)},
		{User: "ann", Error: "auth: authentication failed", Count: 1, Last: time.Unix(6, 0)},
		{Address: "10.0.0.8", Error: "remote error: tls: bad certificate", Count: 1, Last: time.Unix(3, 0)},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v, rejections (-want +got):\n%s", err, diff)
	}
}

func TestParseRejections_ConsoleFormat(t *testing.T) {
	const line = "2026-12-29T23:29:37.379Z 2026-12-29T23:29:37.378953Z\twarn\tembed/config_logging.go:194\t" +
		"rejected connection on client endpoint\t" +
		`{"remote-addr": "10.0.0.7:41696", "server-name": "", "error": "tls: first record does not look like a TLS handshake"}`
	if found, err := parseRejections(strings.NewReader(line)); err != nil || len(found) != 1 || found[0].Address != "10.0.0.7" {
		t.Errorf("found %v (%v), want the client 10.0.0.7", found, err)
	}
}
