package takeovers

import (
	"fmt"
	"math/bits"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// whyClientsWouldFail says what is certain to fail for the source's clients after the takeover, and what to do. Such a
// problem refuses a takeover that has not blocked the source's writes yet, and cancels a takeover that has.
func whyClientsWouldFail(c *state.Cluster, t *state.TrialCopy) (why string, do reasons.Action) {
	if limit := member.MaxRequestBytes(c.Object); t.LargestValue >= limit {
		enough := int64(1) << bits.Len64(uint64(t.LargestValue+requestOverhead))
		return fmt.Sprintf("the source has a value of %d bytes, which clients could not write again, because this "+
				"cluster accepts requests of up to %d bytes", t.LargestValue, limit),
			reasons.MatchMaxRequestBytes.With(enough)
	}
	// With another CA, clients have to change anyway, and get a warning.
	if lost, _ := hostsMissingFromCertificate(c, t); len(lost) > 0 && metadata.TLSMode(c.Object) != v1alpha1.TLSManaged {
		return "clients would reject this cluster's server certificate, which lacks names that the source's has: " +
			JoinTruncated(lost), reasons.AddSourceNames
	}
	return "", reasons.NoAction
}

// requestOverhead is more than a request adds to its key and value.
const requestOverhead = 1024

// JoinTruncated names enough items for someone to act on the list, within the limits of a message.
func JoinTruncated(items []string) string {
	const most = 12
	if len(items) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:most], ", "), len(items)-most)
	}
	return strings.Join(items, ", ")
}

// hostsMissingFromCertificate returns the hosts that the source's certificate is valid for, and this cluster's
// certificate is not: the hosts that lead to this cluster through an alias, and all others. Both are empty while one of
// the certificates is unknown.
func hostsMissingFromCertificate(c *state.Cluster, t *state.TrialCopy) (carried, others []string) {
	if c.TLS == nil || !c.TLS.Certificates[state.ServerCertificate].Exists {
		return nil, nil
	}
	have, reachable := c.TLS.Certificates[state.ServerCertificate].Hosts, aliasHosts(c, t)
	for _, host := range reachable {
		if pki.Covers(t.Hosts, host) && !pki.Covers(have, host) {
			carried = append(carried, host)
		}
	}
	for _, host := range t.Hosts {
		counted := slices.ContainsFunc(reachable, func(h string) bool { return pki.Covers([]string{host}, h) })
		if !counted && !pki.Covers(have, host) && host != "localhost" && !net.ParseIP(host).IsLoopback() {
			others = append(others, host)
		}
	}
	return carried, others
}

// aliasHosts returns the ways to spell each alias and Pod name: the usual ones, and those that the source is known by.
func aliasHosts(c *state.Cluster, t *state.TrialCopy) []string {
	known := slices.Clone(t.Hosts)
	for _, address := range t.Advertised {
		known = append(known, hostOf(address))
	}
	return certs.AliasHosts(c.Object, known...)
}

func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
}

// ReviewSourceUsersAdvice is the advice after a canceled takeover in which blocking the source's writes (the fence) let
// any user change users and roles.
func ReviewSourceUsersAdvice(t *state.TrialCopy) reasons.Action {
	if t == nil || !alarmDisablesPermissionChecks(t) {
		return reasons.NoAction
	}
	return reasons.ReviewSourceUsers
}

func alarmDisablesPermissionChecks(t *state.TrialCopy) bool {
	return t.Authentication && releases.AlarmSkipsPermissions.Affects(t.Version)
}
