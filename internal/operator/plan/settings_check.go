package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// idleSettings notes flags and variables that the members accept, and that have no effect.
func idleSettings(c *state.Cluster, report reporter) {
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
		{flag("grpc-keepalive-"), metadata.SpeaksTLS(c.Object) && metadata.HTTPPort(c.Object) == 0,
			"on TLS clients while HTTP shares their port", reasons.SetHTTPPort},
		{flag("distributed-tracing-"), !has("enable-distributed-tracing", "t") && !has("enable-distributed-tracing", "1"),
			"while tracing is off", reasons.EnableTracing},
		{flag("auth-token-ttl"), has("auth-token", "jwt"), "on JWT tokens", reasons.SetTokenTTL},
		{proxyOfMembers(c), true, "because members never use a proxy", reasons.SetProxyInstead},
	} {
		if s.setting != "" && s.idle {
			report(reasons.Note(v1alpha1.ReasonAsSpecified, s.setting+" has no effect "+s.when).
				Suggest(reasons.RemoveOrEnable.With(s.enable)))
		}
	}
}

// hiddenPanics notes a log level that leaves out the error of a panic, which blamesData needs.
func hiddenPanics(c *state.Cluster, report reporter) {
	if slices.Contains(member.ExtraArgs(c.Object), v1alpha1.ExtraArg{Name: "log-level", Value: "fatal"}) {
		report(reasons.Note(v1alpha1.ReasonAsSpecified, "with log-level fatal, etcd does not log why it cannot open a "+
			"damaged database, so such a member is not replaced automatically").Suggest(reasons.LogWarnings))
	}
}

// proxyOfMembers names a proxy variable in the members' template; empty if there is none.
func proxyOfMembers(c *state.Cluster) string {
	for _, v := range member.PodTemplateSpec(c.Object).Env {
		if slices.Contains([]string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}, strings.ToUpper(v.Name)) {
			return v.Name + " in spec.podTemplate.spec.env"
		}
	}
	return ""
}

// quotaRoom notes a quota that leaves the storage too little room for the log and for a defragmentation's copy.
func quotaRoom(c *state.Cluster, report reporter) {
	size, field := max(storageBytes(c), specSize(c)), "storage.size"
	switch {
	case c.Ephemeral() && c.Object.Spec.Storage.Ephemeral.SizeLimit == nil:
		return // the node's disk is the limit
	case c.Ephemeral():
		size, field = storageBytes(c), "storage.ephemeral.sizeLimit"
	case maxSize(c) > size:
		size, field = maxSize(c), "storage.maxSize"
	}
	if quota := wantedQuota(c); quota > member.DatabaseRoom(size) {
		const mib = 1 << 20
		enough := (quota*5/2 + mib - 1) / mib * mib
		report(reasons.Note(v1alpha1.ReasonAsSpecified, fmt.Sprintf("the quota of %s is more than 40%% of the %s of "+
			"storage, which can fill up before etcd stops writes, or leave no room to defragment",
			state.FormatBytes(quota), state.FormatBytes(size))).
			Suggest(reasons.FitQuota.With(field, state.FormatBytes(enough), state.FormatBytes(member.DatabaseRoom(size)))))
	}
}
