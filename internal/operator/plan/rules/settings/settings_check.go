// Package settings warns about settings that are valid, but probably do not do what the user expects.
package settings

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// CheckIneffectiveSettings notes flags and variables that the members accept, and that have no effect.
func CheckIneffectiveSettings(c *state.Cluster, report planner.Reporter) {
	flags := member.ExtraArgs(c.Object)
	flag := func(prefix string) string {
		i := slices.IndexFunc(flags, func(a v1alpha1.ExtraArg) bool { return strings.HasPrefix(a.Name, prefix) })
		if i < 0 {
			return ""
		}
		return flags[i].Name + " in spec.etcd.extraArgs"
	}
	has := func(name, valuePrefix string) bool {
		return slices.ContainsFunc(flags, func(a v1alpha1.ExtraArg) bool {
			return a.Name == name && strings.HasPrefix(strings.ToLower(a.Value), valuePrefix)
		})
	}
	for _, s := range []struct {
		setting string
		idle    bool
		when    string
		enable  reasons.Action
	}{
		// gRPC then runs behind Go's HTTP server, which does not heed them (etcd server/embed/serve.go).
		{flag("grpc-keepalive-"), metadata.WantsTLS(c.Object) && metadata.HTTPPort(c.Object) == 0,
			"on TLS clients while HTTP shares their port", reasons.SetHTTPPort},
		{flag("distributed-tracing-"), !has("enable-distributed-tracing", "t") && !has("enable-distributed-tracing", "1"),
			"while tracing is off", reasons.EnableTracing},
		{flag("auth-token-ttl"), has("auth-token", "jwt"), "on JWT tokens", reasons.SetTokenTTL},
		{findProxyEnvVar(c), true, "because members never use a proxy", reasons.SetProxyInstead},
	} {
		if s.setting != "" && s.idle {
			report(reasons.Note(v1alpha1.ReasonAsSpecified, s.setting+" has no effect "+s.when).
				Suggest(reasons.RemoveOrEnable.With(s.enable)))
		}
	}
}

// CheckLogLevel notes a log level that leaves out the error of a panic, which health.showsBadData needs.
func CheckLogLevel(c *state.Cluster, report planner.Reporter) {
	if slices.Contains(member.ExtraArgs(c.Object), v1alpha1.ExtraArg{Name: "log-level", Value: "fatal"}) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, "with log-level fatal, etcd does not log why it cannot open a "+
			"damaged database, so such a member is not replaced automatically").Suggest(reasons.LogWarnings))
	}
}

// findProxyEnvVar names a proxy variable in the members' template; empty if there is none.
func findProxyEnvVar(c *state.Cluster) string {
	for _, v := range member.PodTemplateSpec(c.Object).Env {
		if slices.Contains([]string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}, strings.ToUpper(v.Name)) {
			return v.Name + " in spec.podTemplate.spec.env"
		}
	}
	return ""
}

// CheckPullSecrets warns if the operator's image probably cannot be pulled in the cluster's namespace. Without a
// backup, the first Pod that needs it there is the one that inspects a volume after the quorum is lost.
func CheckPullSecrets(c *state.Cluster, report planner.Reporter) {
	image := c.Object.Spec.Image
	if len(c.OperatorPullSecrets) == 0 || (image != nil && len(image.PullSecrets) > 0) {
		return
	}
	report(reasons.Note(v1alpha1.ReasonAsSpecified, "backups and recovery run the operator's image, which the "+
		"operator pulls with Secret "+c.OperatorPullSecrets[0]+", but this cluster has no pull Secret").
		Suggest(reasons.CopyPullSecret.With(c.Object.Namespace)))
}

// CheckIgnoredHelmValues repeats the warning of the cluster chart, because Helm does not print the notes of a
// dependency.
func CheckIgnoredHelmValues(c *state.Cluster, report planner.Reporter) {
	if words := strings.Fields(c.Object.Annotations[metadata.AnnotationIgnoredValues]); len(words) > 0 {
		report(reasons.ValuesIgnored.With(strings.Join(words, " ")))
	}
}
