package takeover

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/source"
)

// maxReport is the most that the source may take of a report. The kubelet keeps 4096 bytes of a termination message.
const maxReport = 3500

// describeForClients adds what the operator compares with the new cluster before the fence.
func describeForClients(
	ctx context.Context, r *podresult.SourceReport, conn *source.Conn, c Copy, answer source.Answer,
) {
	r.LargestValue = c.LargestValue
	r.Quota, _ = conn.Quota(ctx) // a proxy may hide the metrics; the status then says that the quota is unknown
	for _, chain := range conn.Chains() {
		r.Hosts = pki.Hosts(chain[0])
		for _, ca := range chain[1:] {
			r.Issuers = appendNew(r.Issuers, pki.Fingerprint(ca))
		}
	}
	for _, m := range answer.Members {
		for _, url := range m.ClientURLs {
			r.Advertised = appendNew(r.Advertised, url)
		}
	}
	abridge(r)
}

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// abridge shortens the longer of the two lists until the report fits.
func abridge(r *podresult.SourceReport) {
	for len(r.Hosts)+len(r.Advertised) > 0 {
		if encoded, err := json.Marshal(r); err != nil || len(encoded) <= maxReport {
			return
		}
		r.Omitted++
		if len(r.Hosts) > len(r.Advertised) {
			r.Hosts = r.Hosts[:len(r.Hosts)-1]
		} else {
			r.Advertised = r.Advertised[:len(r.Advertised)-1]
		}
	}
}

// dnsPatience outlasts the 30 s for which CoreDNS caches the answer to a question that came too early.
const dnsPatience = 45 * time.Second

// resolves reports whether the name gets an address in time.
func resolves(
	ctx context.Context, lookup func(context.Context, string) ([]string, error), name string, patience time.Duration,
) bool {
	return wait.PollUntilContextTimeout(ctx, patience/100, patience, true, func(ctx context.Context) (bool, error) {
		addresses, _ := lookup(ctx, name) // only the last answer counts
		return len(addresses) > 0, nil
	}) == nil
}
