package integration

func refusedTakeovers() []specCase {
	const source = `endpoints: ["http://etcd:2379"]`
	return []specCase{
		{"an endpoint without a scheme", `{adopt: {endpoints: ["etcd:2379"]}}`, "an endpoint must be a URL with a port"},
		{"an endpoint with a path", `{adopt: {endpoints: ["http://etcd:2379/v3"]}}`, "an endpoint must be a URL with a port"},
		{"endpoints with two schemes", `{adopt: {endpoints: ["http://a:2379", "https://b:2379"], clientSecret: {name: a}}}`,
			"endpoints must all use http or all use https"},
		{"a TLS source without a CA", `{adopt: {endpoints: ["https://etcd:2379"]}}`, "https endpoints need a clientSecret"},
		{"a consent that is not an ID", `{adopt: {` + source + `, takeOver: "yes"}}`, "takeOver must be copied from status"},
		{"a maxPause too short for a takeover", `{adopt: {` + source + `, maxPause: 1s}}`, "maxPause must be a duration of at least 5s"},
		{"a takeover into ephemeral storage", `{adopt: {` + source + `}, storage: {ephemeral: {}}}`, "cannot take over another one"},
		{"a takeover and a restore", `{adopt: {` + source + `}, restore: {from: {archiveName: demo}}}`, "set only one of them"},
	}
}
