package member

import "regexp"

// refusal is a group of flags that spec.etcd.extraArgs must not set.
type refusal struct {
	flags *regexp.Regexp
	why   string
}

func refuse(flags, why string) refusal { return refusal{regexp.MustCompile("^" + flags + "$"), why} }

// refusals are the flags that the operator sets, or that endanger an invariant. The API has the same rules, for
// immediate feedback.
var refusals = []refusal{
	refuse(
		`(name|data-dir|wal-dir|config-file|initial-cluster.*|discovery.*|proxy.*|force-new-cluster|`+
			`max-learners|strict-reconfig-check)`,
		"the operator manages identity, membership and the data directory"),
	refuse(
		`(.*-urls|host-whitelist)`,
		"the operator sets the addresses on which it and the clients reach members"),
	refuse(
		`((.*-)?(cert|key|ca|crl)-file|.*cert-(auth|allowed-.*|validity)|.*auto-tls|`+
			`peer-skip-client-san-verification|tls-max-version)`,
		"the operator manages TLS, which spec.tls configures"),
	refuse(
		`(quota-backend-bytes|snapshot-count|heartbeat-interval|election-timeout|auto-compaction-.*|`+
			`tls-min-version|cipher-suites)`,
		"it has its own field in spec.etcd or spec.tls"),
	refuse(
		`(unsafe-.*|pre-vote|enable-v2|v2-deprecation)`,
		"it can lose acknowledged writes or disrupt the quorum"),
	refuse(
		`(logger|log-outputs|.*log-rotation.*|version|help|h)`,
		"etcd must run and log to standard error, where the operator reads why it failed"),
	refuse(
		`(experimental-.*)`,
		"the operator adds this prefix where etcd needs it, so use the flag or feature gate of etcd 3.7"),
}

var flagName = regexp.MustCompile(`^[a-z][-a-z0-9]*$`)

// whyRefused says why spec.etcd.extraArgs must not set the flag; empty if it may.
func whyRefused(name string) string {
	if !flagName.MatchString(name) {
		return "it must be only the name of a flag, without leading dashes"
	}
	for _, r := range refusals {
		if r.flags.MatchString(name) {
			return r.why
		}
	}
	return ""
}
