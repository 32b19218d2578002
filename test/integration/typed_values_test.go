package integration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestTypedValues_WorkOrShowTheRightForm(t *testing.T) {
	namespace := newNamespace(t)
	const resources, balancer = `{podTemplate: {spec: {resources: {limits: {%s}}}}}`, `{clientService: {type: LoadBalancer, %s}}`
	for spec, want := range map[string]string{
		`{version: 3.6}`: "such as 'MAJOR.MINOR.PATCH'",
		`{etcd: {autoCompaction: {mode: Revision, retention: 1000}}}`:                                                           "in quotes, such as '10000'",
		`{etcd: {autoCompaction: {mode: Periodic, retention: 0s}}}`:                                                             "a duration above 0",
		`{etcd: {extraArgs: [{name: enable-grpc-gateway, value: true}]}}`:                                                       "a string in quotes",
		`{tls: {certificateLifetime: 36501d}}`:                                                                                  "from 2m to 876000h",
		`{tls: {certificateLifetime: 36500d}}`:                                                                                  "",
		`{tls: {mode: CertManager, certificateLifetime: 0d30m, certManager: {peerIssuer: {name: a}, clientIssuer: {name: b}}}}`: "at least 1h",
		`{maintenance: {window: {schedule: "0 3 * * 7", duration: 7d}}}`:                                                        "",
		`{maintenance: {window: {schedule: "0 3 * * 7", duration: 7d1s}}}`:                                                      "between 1m and 168h",
		`{maintenance: {defragmentation: {minUnused: 100m}}}`:                                                                   "", // the released API accepts it
		`{clientService: {nodePort: 32379}}`:                                                                                    "type NodePort or LoadBalancer",
		`{clientService: {externalTrafficPolicy: Local}}`:                                                                       "type NodePort or LoadBalancer",
		`{clientService: {type: NodePort, loadBalancerSourceRanges: [192.0.2.0/24]}}`:                                           "set type to LoadBalancer",
		`{clientService: {ipFamilies: [IPv4, IPv6]}}`:                                                                           "set ipFamilyPolicy",
		`{clientService: {ipFamilies: [ipv6]}}`:                                                                                 `"IPv4", "IPv6"`,

		fmt.Sprintf(resources, "cpu: 0.5"):                              "such as 500m",
		fmt.Sprintf(resources, "cpu: 2, memory: 1.5Gi"):                 "",
		fmt.Sprintf(balancer, "loadBalancerSourceRanges: [192.0.2.10]"): "192.0.2.10/32",
		fmt.Sprintf(balancer, `nodePort: 32379, loadBalancerSourceRanges: [192.0.2.0/24, "2001:db8::/32"], `+
			`externalTrafficPolicy: Local, ipFamilyPolicy: PreferDualStack, ipFamilies: [IPv6, IPv4]`): "",
	} {
		refusedWith(t, spec, server.Client.Create(t.Context(), etcdCluster(t, namespace, "demo", spec), client.DryRunAll), want)
	}
	for destination, want := range map[string]string{
		`s3: {bucket: "s3://backups/etcd"}`:              "set bucket: backups and prefix: etcd",
		`s3: {bucket: "tenant:backups"}`:                 "",
		`gcs: {bucket: "gs://backups"}`:                  "set bucket: backups",
		`azure: {account: abc, container: backups/etcd}`: "set container: backups",
	} {
		archive := objectOfKind(t, namespace, "EtcdArchive", `{clusterName: demo, destination: {`+destination+`}}`)
		refusedWith(t, destination, server.Client.Create(t.Context(), archive, client.DryRunAll), want)
	}
}

// The fields are found in the CRDs, so a new duration or quantity is tested too.
func TestTypedValues_SiblingsAreRefusedAlike(t *testing.T) {
	namespace, tried := newNamespace(t), map[string]int{}
	mistakes := map[string]map[any]string{
		"duration": {"1 week": "d for days", "90": "d for days", int64(90): "a duration with a unit"},
		"quantity": {"2GB": "Ki, Mi, Gi", "2gi": "Ki, Mi, Gi", 0.5: "a quantity such as"},
	}
	for _, kind := range []string{"EtcdCluster", "EtcdArchive", "EtcdUser"} {
		for _, f := range specFields(t, kind) {
			tried[f.form]++
			for value, want := range mistakes[f.form] {
				object := objectOfKind(t, namespace, kind, `{}`)
				object.Object["spec"] = completed(kind, f.with(value))
				what := fmt.Sprintf("%s %s: %v", kind, strings.Join(f.path, "."), value)
				refusedWith(t, what, server.Client.Create(t.Context(), object, client.DryRunAll), want)
			}
		}
	}
	if tried["duration"] < 12 || tried["quantity"] < 7 {
		t.Errorf("found only %v", tried)
	}
}

func TestTypedValues_DaysAreDecodedAsHours(t *testing.T) {
	stored := createCluster(t, newNamespace(t), "demo", `{restartedAt: 1d, repair: {after: 1d12h},
		tls: {certificateLifetime: 365d}, etcd: {autoCompaction: {mode: Periodic, retention: 7d}}}`)
	var c v1alpha1.EtcdCluster
	if err := server.Client.Get(t.Context(), client.ObjectKeyFromObject(stored), &c); err != nil {
		t.Fatal(err)
	}
	s := c.Spec
	if s.Repair.After.Duration != 36*time.Hour || s.TLS.CertificateLifetime.Duration != 8760*time.Hour ||
		s.Etcd.AutoCompaction.Retention != "168h" || *s.RestartedAt != "1d" {
		t.Errorf("decoded as %v, %v, %s and %s", s.Repair.After, s.TLS.CertificateLifetime, s.Etcd.AutoCompaction.Retention, *s.RestartedAt)
	}
}

func TestEtcdCluster_WithoutSpecGetsTheDefaults(t *testing.T) {
	object := etcdCluster(t, newNamespace(t), "demo", `{}`)
	delete(object.Object, "spec")
	if err := server.Client.Create(t.Context(), object); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(object.Object["spec"]); !strings.Contains(got, "replicas:3") {
		t.Errorf("the spec is %s, want three replicas", got)
	}
}
