package integration

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestEtcdUsers(t *testing.T) {
	namespace := newNamespace(t)
	const all = `{clusterName: demo, allRights: true}`
	secret := func(rest string) string { return `{clusterName: demo, allRights: true, secrets: [{` + rest + `}]}` }
	for what, tt := range map[string]struct{ name, spec, want string }{
		"a minimal spec":                    {"dns", all, ""},
		"the reserved name root":            {"root", all, "names of the operator's own certificates"},
		"the reserved name etcd-server":     {"etcd-server", all, "names of the operator's own certificates"},
		"a name with a dot":                 {"web.dns", all, "metadata.name must have lower-case letters"},
		"a name that is too long":           {strings.Repeat("a", 62), all, "at most 61"},
		"no permissions":                    {"dns", `{clusterName: demo}`, "exactly one of"},
		"allRights set to false":            {"dns", `{clusterName: demo, allRights: false}`, "exactly one of"},
		"a misspelled permissions field":    {"dns", `{clusterName: demo, permission: [{prefix: /a/}]}`, "exactly one of"},
		"a prefix":                          {"dns", `{clusterName: demo, permissions: [{prefix: /a/, access: Read}]}`, ""},
		"a prefix and allRights":            {"dns", `{clusterName: demo, allRights: true, permissions: [{prefix: /a/, access: Read}]}`, "exactly one of"},
		"a prefix without a trailing slash": {"dns", `{clusterName: demo, permissions: [{prefix: /a, access: Read}]}`, "must end with '/'"},
		"an empty prefix":                   {"dns", `{clusterName: demo, permissions: [{prefix: "", access: Read}]}`, "prefix"},
		"neither name nor password":         {"dns", `{clusterName: demo, allRights: true, certificate: {withCommonName: false}}`, "does not identify a user"},
		"a password key without a password": {"dns", secret(`name: a, data: {c: Certificate, k: PrivateKey, p: Password}`), "no password to write"},
		"a certificate without its key":     {"dns", secret(`name: a, data: {c: Certificate}`), "a certificate and its key"},
		"the Secret of root":                {"dns", secret(`name: demo-root-user`), "could collide with a Secret of an EtcdCluster"},
		"the Secret of a cluster's CA":      {"dns", secret(`name: demo-client-ca`), "could collide with a Secret of an EtcdCluster"},
		"the operator's own certificate":    {"dns", secret(`name: demo-operator-tls`), "could collide with a Secret of an EtcdCluster"},
		"a label of a cluster":              {"dns", secret(`name: a, labels: {quorate.dev/cluster: demo}`), "are reserved for the operator"},
		"a label of a program":              {"dns", secret(`name: a, labels: {cluster.x-k8s.io/cluster-name: a}`), ""},
		"an annotation of the operator":     {"dns", secret(`name: a, annotations: {quorate.dev/applied-metadata: a}`), "are reserved for the operator"},
		"an annotation of a tool":           {"dns", secret(`name: a, annotations: {example.com/copy: "true"}`), ""},
		"the key of the CA":                 {"dns", secret(`name: a, data: {ca.key: SigningKey}`), "Unsupported value"},
		"a type for service accounts":       {"dns", secret(`name: a, type: kubernetes.io/service-account-token`), "Unsupported value"},
		"a TLS Secret without a key":        {"dns", secret(`name: a, type: kubernetes.io/tls, data: {tls.crt: CA}`), "needs the keys"},
		"a key that Secrets do not have":    {"dns", secret(`name: a, data: {"a b": CA}`), "Secret keys must have"},
		"an overlap":                        {"dns", `{clusterName: demo, allRights: true, password: {overlap: 7d}}`, ""},
		"a negative overlap":                {"dns", `{clusterName: demo, allRights: true, password: {overlap: -1h}}`, "overlap must be a duration"},
		"an overlap with the user name": {"dns", `{clusterName: demo, allRights: true, password: {overlap: 1h},
			secrets: [{name: a}, {name: b, data: {u: UserName, p: Password}}]}`, ""},
		"an overlap without the user name": {"dns", `{clusterName: demo, allRights: true, password: {overlap: 1h},
			secrets: [{name: a}, {name: b, data: {p: Password}}]}`, "write UserName into each Secret"},
		"a lifetime that is no duration": {"dns", `{clusterName: demo, allRights: true, certificate: {lifetime: 1y}}`,
			"lifetime must be a duration"},
	} {
		object := etcdCluster(t, namespace, tt.name, tt.spec)
		object.SetKind("EtcdUser")
		refusedWith(t, what, server.Client.Create(t.Context(), object, client.DryRunAll), tt.want)
	}
}

func TestAccess_NamespacesAndPermissions(t *testing.T) {
	namespace := newNamespace(t)
	for spec, want := range map[string]string{
		`{access: {users: [{namespaces: [web], allRights: true}]}}`: "",
		`{access: {}}`: "",
		`{access: {users: [{namespaces: [web]}]}}`:                   "exactly one of",
		`{access: {users: [{namespaces: [web], prefixes: [/a/]}]}}`:  "",
		`{access: {users: [{namespaces: [web], prefixes: [/a]}]}}`:   "must end with '/'",
		`{access: {clientSecret: NoRights}}`:                         "set authentication: Enabled",
		`{access: {users: [{namespaces: [web], allRights: false}]}}`: "exactly one of",
		`{access: {users: [{namespaces: ["*"], allRights: true}]}}`:  "should match",
		`{access: {users: [{allRights: true}]}}`:                     "",
	} {
		refusedWith(t, spec, server.Client.Create(t.Context(), etcdCluster(t, namespace, "demo", spec), client.DryRunAll), want)
	}
}

func TestAuthentication_NeedsDedicatedCA(t *testing.T) {
	namespace := newNamespace(t)
	const alone = "a CA that serves this cluster alone"
	for _, tt := range []struct{ tls, want string }{
		{`{}`, ""},
		{`{mode: Disabled}`, "authentication needs TLS"},
		{`{mode: Secrets, secrets: {peer: a, server: b, client: c}}`, alone},
		{`{mode: CertManager, certManager: {peerIssuer: {name: a}, clientIssuer: {name: b}}}`, ""},
		{`{mode: CertManager, certManager: {peerIssuer: {name: a}, clientIssuer: {name: b, kind: ClusterIssuer}}}`, alone},
	} {
		c := etcdCluster(t, namespace, "demo", `{access: {authentication: Enabled}, tls: `+tt.tls+`}`)
		refusedWith(t, tt.tls, server.Client.Create(t.Context(), c, client.DryRunAll), tt.want)
	}
}

func TestAuthentication_ByDefaultRefusesUnsafeEdits(t *testing.T) {
	namespace := newNamespace(t)
	const (
		alone   = "first set access.authentication: Disabled"
		secrets = `"tls": {"mode": "Secrets", "secrets": {"peer": "a", "server": "b", "client": "c"}}`
		issuer  = `"tls": {"mode": "CertManager", "certManager": {"peerIssuer": {"name": "a"}, "clientIssuer": {"name": "b", "kind": "%s"}}}`
		plain   = `"tls": {"plainClients": true}`
		gateway = `"etcd": {"extraArgs": [{"name": "enable-grpc-gateway", "value": "%t"}]}`
		on      = `{"status": {"authentication": "Enabled"}}`
	)
	patch := func(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }
	for i, tt := range []struct{ stored, status, edit, want string }{
		{``, on, secrets, alone},
		{``, on, secrets + `, "access": {"authentication": ""}`, alone},
		{``, on, fmt.Sprintf(issuer, "ClusterIssuer"), alone},
		{fmt.Sprintf(issuer, "Issuer"), on, fmt.Sprintf(issuer, "ClusterIssuer"), alone},
		{``, on, fmt.Sprintf(issuer, "Issuer"), ""},
		{``, on, secrets + `, "access": {"authentication": "Disabled"}`, ""},
		{``, `{}`, secrets, ""},
		{secrets, on, `"replicas": 5`, ""},
		{``, on, plain, "also set access.authentication"},
		{``, on, plain + `, "access": {"authentication": "Enabled"}`, ""},
		{``, on, plain + `, "access": {"authentication": "Disabled"}`, ""},
		{``, `{}`, plain, ""},
		{plain, on, `"replicas": 5`, ""},
		{``, on, fmt.Sprintf(gateway, true), "not with the JSON gateway"},
		{fmt.Sprintf(gateway, false), on, fmt.Sprintf(gateway, true), "not with the JSON gateway"},
		{``, on, fmt.Sprintf(gateway, false), ""},
		{``, on, fmt.Sprintf(gateway, true) + `, "access": {"authentication": "Enabled"}`, ""},
		{``, on, fmt.Sprintf(gateway, true) + `, "access": {"authentication": "Disabled"}`, ""},
		{``, `{}`, fmt.Sprintf(gateway, true), ""},
		{fmt.Sprintf(gateway, true), on, `"replicas": 5`, ""},
	} {
		c := createCluster(t, namespace, fmt.Sprint("demo", i), "{"+tt.stored+"}")
		if err := server.Client.Status().Patch(t.Context(), c, patch(tt.status)); err != nil {
			t.Fatal(err)
		}
		refusedWith(t, tt.edit, server.Client.Patch(t.Context(), c, patch(`{"spec": {`+tt.edit+`}}`)), tt.want)
	}
}
