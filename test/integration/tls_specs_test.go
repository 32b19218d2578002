package integration

import (
	"fmt"
	"strings"
)

const (
	wantCertManager   = "certManager must be set if and only if mode is CertManager: set the mode, or remove certManager"
	wantSecrets       = "secrets must be set if and only if mode is Secrets: set the mode, or remove secrets"
	wantNoOtherFields = "mode Disabled uses no certificates: remove the other fields of tls"
	wantSANs          = "extraSANs must be IP addresses or lower-case DNS names"
	wantCertificate   = "certificateLifetime must be a duration such as 8760h or 1h30m, from 2m to 876000h"
	wantCA            = "caLifetime must be a duration such as 87600h or 1h30m, from 5m to 876000h"
	wantGrace         = "clientGrace must be a duration such as 24h, 1h30m or 0s"
	wantSameTransport = "tls.mode cannot be changed to Disabled"
)

const (
	issuers = `certManager: {peerIssuer: {name: peers}, clientIssuer: {name: clients}}`
	sources = `secrets: {peer: my-peer, server: my-server, client: my-client}`

	rsaIssuers = `certManager: {peerIssuer: {name: peers}, clientIssuer: {name: clients}, algorithm: RSA}`
	ecdsa128   = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
	rsa128     = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
)

func refusedTLS() []specCase {
	cases := []specCase{
		{"a mode that does not exist", `{tls: {mode: Automatic}}`,
			`supported values: "Managed", "CertManager", "Secrets", "Disabled"`},
		{"a mode in lower case", `{tls: {mode: managed}}`, `supported values: "Managed"`},
		{"cert-manager without issuers", `{tls: {mode: CertManager}}`, wantCertManager},
		{"issuers without a mode", `{tls: {` + issuers + `}}`, wantCertManager},
		{"issuers in another mode", `{tls: {mode: Managed, ` + issuers + `}}`, wantCertManager},
		{"issuers in mode Secrets", `{tls: {mode: Secrets, ` + issuers + `, ` + sources + `}}`, wantCertManager},
		{"issuers for plain text", `{tls: {mode: Disabled, ` + issuers + `}}`, wantCertManager},
		{"one issuer only", `{tls: {mode: CertManager, certManager: {peerIssuer: {name: x}}}}`, "clientIssuer: Required value"},
		{"an issuer without a name",
			`{tls: {mode: CertManager, certManager: {peerIssuer: {kind: Issuer}, clientIssuer: {name: x}}}}`,
			"peerIssuer.name: Required value"},
		{"an issuer with an empty name",
			`{tls: {mode: CertManager, certManager: {peerIssuer: {name: ""}, clientIssuer: {name: x}}}}`, "peerIssuer.name"},
		{"no Secrets in mode Secrets", `{tls: {mode: Secrets}}`, wantSecrets},
		{"Secrets without a mode", `{tls: {` + sources + `}}`, wantSecrets},
		{"Secrets in another mode", `{tls: {mode: Managed, ` + sources + `}}`, wantSecrets},
		{"Secrets for plain text", `{tls: {mode: Disabled, ` + sources + `}}`, wantSecrets},
		{"one Secret less", `{tls: {mode: Secrets, secrets: {peer: x, server: x}}}`, "secrets.client: Required value"},
		{"a Secret with an empty name", `{tls: {mode: Secrets, secrets: {peer: "", server: x, client: x}}}`, "secrets.peer"},
		{"an alias with a namespace", `{clientService: {aliases: [etcd.shop]}}`, "aliases must be Service names"},
		{"a Pod name with a namespace", `{clientService: {aliases: [etcd], podNames: [etcd-0.shop.etcd]}}`, "podNames must be a Pod's and"},
		{"a Pod name without its alias", `{clientService: {aliases: [etcd], podNames: [etcd-0.peers]}}`, "must be listed in aliases"},
		{"names for plain text", `{tls: {mode: Disabled, extraSANs: [a.example]}}`, wantNoOtherFields},
		{"a CA for plain text", `{tls: {mode: Disabled, caLifetime: 1h}}`, wantNoOtherFields},
		{"certificates for plain text", `{tls: {mode: Disabled, certificateLifetime: 1h}}`, wantNoOtherFields},
		{"a rotation for plain text", `{tls: {mode: Disabled, caRotation: x}}`, wantNoOtherFields},
		{"a grace period for plain text", `{tls: {mode: Disabled, clientGrace: 1h}}`, wantNoOtherFields},
		{"a name given twice", `{tls: {extraSANs: [a.example, a.example]}}`, "Duplicate value"},
		{"too many names", `{tls: {extraSANs: [` + manyNames(65) + `]}}`, "must have at most 64 items"},
		{"an empty name", `{tls: {extraSANs: [""]}}`, "extraSANs[0]"},
		{"a rotation with a long name", `{tls: {caRotation: ` + strings.Repeat("x", 64) + `}}`, "caRotation"},
		{"an old TLS version", `{tls: {minVersion: TLS1.1}}`, `supported values: "TLS1.2", "TLS1.3"`},
		{"a TLS version for plain text", `{tls: {mode: Disabled, minVersion: TLS1.3}}`, wantNoOtherFields},
		{"suites for plain text", `{tls: {mode: Disabled, cipherSuites: [` + ecdsa128 + `]}}`, wantNoOtherFields},
		{"suites with TLS 1.3", `{tls: {minVersion: TLS1.3, cipherSuites: [` + ecdsa128 + `]}}`, "remove cipherSuites"},
		{"the suite that HTTP/2 requires is missing", `{tls: {cipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384]}}`, "add " + ecdsa128},
		{"RSA suites for managed keys", `{tls: {cipherSuites: [` + rsa128 + `]}}`, "add " + ecdsa128},
		{"RSA suites for cert-manager's default keys",
			`{tls: {mode: CertManager, ` + issuers + `, cipherSuites: [` + rsa128 + `]}}`, "add " + ecdsa128},
		{"ECDSA suites for RSA keys",
			`{tls: {mode: CertManager, ` + rsaIssuers + `, cipherSuites: [` + ecdsa128 + `]}}`, "add " + rsa128},
		{"only RSA suites for unknown keys", `{tls: {mode: Secrets, ` + sources + `, cipherSuites: [` + rsa128 + `]}}`, "list both"},
		{"only ECDSA suites for unknown keys", `{tls: {mode: Secrets, ` + sources + `, cipherSuites: [` + ecdsa128 + `]}}`, "list both"},
	}
	for _, suite := range []string{
		"TLS_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_RSA_WITH_AES_128_GCM_SHA256",
		"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "ECDHE-RSA-AES128-GCM-SHA256", ecdsa128 + "," + rsa128, rsa128 + "\n",
	} {
		cases = append(cases, specCase{
			fmt.Sprintf("the suite %q", suite), fmt.Sprintf(`{tls: {cipherSuites: [%s, %q]}}`, ecdsa128, suite),
			"must be TLS_ECDHE_ECDSA_WITH_ or TLS_ECDHE_RSA_WITH_ followed by",
		})
	}
	for _, san := range []string{
		"https://etcd.example.com", "etcd.example.com:2379", "ETCD.example.com", "etcd example", "etcd.example.com.",
		".example.com", "etcd..example", "-etcd.example", "etcd-.example", "et_cd.example", "*", "*.", "a.*.example",
		"**.example", "etcd*.example", "10.0.0.0/8", "[::1]", "fe80::1%eth0", "etcd.example\n",
		strings.Repeat("a", 64) + ".example",
	} {
		cases = append(cases, specCase{
			fmt.Sprintf("the name %q", san), fmt.Sprintf(`{tls: {extraSANs: [good.example, %q]}}`, san), wantSANs,
		})
	}
	for field, c := range map[string]struct {
		wanted string
		values []string
	}{
		"certificateLifetime": {wantCertificate, []string{"1m59s", "119s", "0s", "876001h", "876000h1s", "999999999h"}},
		"caLifetime":          {wantCA, []string{"4m59s", "2m", "0s", "876001h", "999999999h"}},
		"clientGrace":         {wantGrace, []string{"999999999h"}},
	} {
		for _, value := range append(c.values, "-1h", "1y", "8760", "h", "1h-30m", "1 h", "99999999999999999999h") {
			cases = append(cases, specCase{
				fmt.Sprintf("%s %q", field, value), fmt.Sprintf(`{tls: {%s: %q}}`, field, value), c.wanted,
			})
		}
	}
	return cases
}

func manyNames(n int) string {
	var names []string
	for i := range n {
		names = append(names, fmt.Sprintf("n%d.example", i))
	}
	return strings.Join(names, ", ")
}

func acceptedTLS() []specCase {
	return []specCase{
		{name: "TLS by default", spec: `{tls: {}}`},
		{name: "managed certificates", spec: `{tls: {mode: Managed}}`},
		{name: "certificates of cert-manager", spec: `{tls: {mode: CertManager, ` + issuers + `}}`},
		{name: "issuers of another group", spec: `{tls: {mode: CertManager, certManager: {
			peerIssuer: {name: a, kind: ClusterIssuer}, clientIssuer: {name: b, kind: Vault, group: issuers.example.com}}}}`},
		{name: "user-provided Secrets", spec: `{tls: {mode: Secrets, ` + sources + `}}`},
		{name: "user-provided Secrets with extra SANs",
			spec: `{tls: {mode: Secrets, ` + sources + `, extraSANs: [etcd.example.com]}}`},
		{name: "a port for HTTP", spec: `{etcd: {httpPort: 2382}, tls: {plainClients: false}}`},
		{name: "a port for HTTP without TLS", spec: `{etcd: {httpPort: 2382}, tls: {mode: Disabled, plainClients: true}}`},
		{name: "plain clients under an old name", spec: `{tls: {plainClients: true}, clientService: {aliases: [old-etcd]}}`},
		{name: "old Pod names", spec: `{clientService: {aliases: [etcd], podNames: [etcd-0.etcd, etcd-1.etcd]}}`},
		{name: "plain text by explicit choice", spec: `{tls: {mode: Disabled}}`},
		{name: "further names and addresses", spec: `{tls: {extraSANs: [etcd.example.com, "*.etcd.example.com", localhost,
			192.0.2.1, "2001:db8::1", "::1", xn--bcher-kva.example, 1.example, ` + strings.Repeat("a", 63) + `.example]}}`},
		{name: "as many names as are allowed", spec: `{tls: {extraSANs: [` + manyNames(64) + `]}}`},
		{name: "the shortest lifetimes", spec: `{tls: {certificateLifetime: 2m, caLifetime: 5m, clientGrace: 0s}}`},
		{name: "long lifetimes", spec: `{tls: {certificateLifetime: 87600h, caLifetime: 876000h, clientGrace: 720h}}`},
		{name: "lifetimes as Go writes them",
			spec: `{tls: {certificateLifetime: 8760h0m0s, caLifetime: 1h30m0s, clientGrace: 1m30s}}`},
		{name: "a rotation that is asked for", spec: `{tls: {caRotation: "2026-11-21"}}`},
		{name: "only TLS 1.3", spec: `{tls: {minVersion: TLS1.3}}`},
		{name: "TLS 1.3 with an empty list of suites", spec: `{tls: {minVersion: TLS1.3, cipherSuites: []}}`},
		{name: "empty restrictions for plain text", spec: `{tls: {mode: Disabled, minVersion: "", cipherSuites: []}}`},
		{name: "one cipher suite", spec: `{tls: {minVersion: TLS1.2, cipherSuites: [` + ecdsa128 + `]}}`},
		{name: "a suite for RSA keys", spec: `{tls: {mode: CertManager, ` + rsaIssuers + `, cipherSuites: [` + rsa128 + `]}}`},
		{name: "all suites", spec: `{tls: {mode: Secrets, ` + sources + `, cipherSuites: [` + ecdsa128 + `, ` + rsa128 + `,
			TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
			TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256]}}`},
	}
}

func refusedTLSChanges() []changeCase {
	return []changeCase{
		{"from TLS by default to plain text", `{}`, `{tls: {mode: Disabled}}`, wantSameTransport},
		{"from empty tls to plain text", `{tls: {}}`, `{tls: {mode: Disabled}}`, wantSameTransport},
		{"from managed certificates to plain text", `{tls: {mode: Managed}}`, `{tls: {mode: Disabled}}`, wantSameTransport},
		{"from cert-manager to plain text",
			`{tls: {mode: CertManager, ` + issuers + `}}`, `{tls: {mode: Disabled}}`, wantSameTransport},
		{"from Secrets to plain text", `{tls: {mode: Secrets, ` + sources + `}}`, `{tls: {mode: Disabled}}`, wantSameTransport},
	}
}

func acceptedTLSChanges() []changeCase {
	return []changeCase{
		{name: "from plain text to the default", from: `{tls: {mode: Disabled}}`, to: `{}`},
		{name: "from plain text to both", from: `{tls: {mode: Disabled}}`, to: `{tls: {mode: Managed, plainClients: true}}`},
		{name: "from plain text to cert-manager",
			from: `{tls: {mode: Disabled}}`, to: `{tls: {mode: CertManager, ` + issuers + `}}`},
		{name: "from plain text to Secrets", from: `{tls: {mode: Disabled}}`, to: `{tls: {mode: Secrets, ` + sources + `}}`},
		{name: "no more plain clients", from: `{tls: {plainClients: true}}`, to: `{}`},
		{name: "the default mode made explicit", from: `{}`, to: `{tls: {mode: Managed}}`},
		{name: "the explicit default mode removed", from: `{tls: {mode: Managed}}`, to: `{}`},
		{name: "from managed certificates to cert-manager", from: `{}`, to: `{tls: {mode: CertManager, ` + issuers + `}}`},
		{name: "from cert-manager to Secrets",
			from: `{tls: {mode: CertManager, ` + issuers + `}}`, to: `{tls: {mode: Secrets, ` + sources + `}}`},
		{name: "from Secrets to managed certificates", from: `{tls: {mode: Secrets, ` + sources + `}}`, to: `{}`},
		{name: "another issuer", from: `{tls: {mode: CertManager, ` + issuers + `}}`,
			to: `{tls: {mode: CertManager, certManager: {peerIssuer: {name: a}, clientIssuer: {name: b}}}}`},
		{name: "further names", from: `{tls: {extraSANs: [a.example]}}`, to: `{tls: {extraSANs: [b.example]}}`},
		{name: "a rotation", from: `{tls: {caRotation: a}}`, to: `{tls: {caRotation: b}}`},
		{name: "lifetimes", from: `{}`, to: `{tls: {certificateLifetime: 1h, caLifetime: 2h, clientGrace: 0s}}`},
		{name: "something else of a plain-text cluster",
			from: `{tls: {mode: Disabled}}`, to: `{tls: {mode: Disabled}, replicas: 5}`},
	}
}
