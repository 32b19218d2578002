package integration

import (
	"fmt"
	"strings"
)

func acceptedSpecs() []specCase {
	cases := []specCase{
		{name: "nothing at all", spec: `{}`},
		{name: "a trial copy", spec: `{adopt: {endpoints: ["http://etcd.shop.svc:2379", "http://[fd00::1]:2379"]}}`},
		{name: "a takeover", spec: `{adopt: {endpoints: ["https://10.0.0.1:2379"], takeOver: 3f9a2c71d5e80b46, maxPause: 5m,
			clientSecret: {name: etcd, passwordKey: etcd-root-password}}}`},
		{name: "one member", spec: `{replicas: 1}`},
		{name: "three members", spec: `{replicas: 3}`},
		{name: "five members", spec: `{replicas: 5}`},
		{name: "seven members", spec: `{replicas: 7}`},
		{name: "a storage class with reclaim policy Delete",
			spec: `{storage: {size: 20Gi, storageClassName: ssd, reclaimPolicy: Delete}}`},
		{name: "the smallest volume", spec: `{storage: {size: 100Mi}}`},
		{name: "volumes that grow by themselves", spec: `{storage: {size: 10Gi, maxSize: 100Gi}}`},
		{name: "automatic growth to the present size", spec: `{storage: {maxSize: 8Gi}}`},
		{name: "a maintenance window", spec: maintenanceWindow("30 3 * * 6", "2h30m")},
		{name: "upgrades in the window", spec: `{maintenance: {upgrades: InWindow, window: {schedule: "@daily", duration: 1h}}}`},
		{name: "a maintenance window each day", spec: maintenanceWindow("@daily", "1h")},
		{name: "all of maintenance", spec: `{maintenance: {compactOnNoSpace: true, keepRevisions: 10,
			window: {schedule: "0 3 * * MON-FRI", timeZone: Europe/Berlin, duration: 1h},
			defragmentation: {mode: Disabled, unusedPercent: 30, minUnused: 1Gi, singleMember: true}}}`},
		{name: "a volume given in bytes", spec: `{storage: {size: 1073741824}}`},
		{name: "ephemeral storage on disk", spec: `{storage: {ephemeral: {}}}`},
		{name: "ephemeral storage in memory", spec: `{storage: {ephemeral: {medium: Memory, sizeLimit: 1Gi}}}`},
		{name: "a quota as large as the volume", spec: `{storage: {size: 1Gi}, etcd: {quotaBackendBytes: 1024Mi}}`},
		{name: "a quota as large as the default volume", spec: `{etcd: {quotaBackendBytes: 8Gi}}`},
		{name: "a quota given in bytes", spec: `{etcd: {quotaBackendBytes: 2147483648}}`},
		{name: "a quota on ephemeral storage without a limit",
			spec: `{storage: {ephemeral: {}}, etcd: {quotaBackendBytes: 16Gi}}`},
		{name: "an election timeout of five default heartbeats", spec: `{etcd: {electionTimeout: 500ms}}`},
		{name: "a heartbeat of a fifth of the default election timeout", spec: `{etcd: {heartbeatInterval: 200ms}}`},
		{name: "an election timeout of five heartbeats",
			spec: `{etcd: {heartbeatInterval: 300ms, electionTimeout: 1.5s}}`},
		{name: "a slow network", spec: `{etcd: {heartbeatInterval: 10s, electionTimeout: 50s}}`},
		{name: "periodic compaction",
			spec: `{etcd: {autoCompaction: {mode: Periodic, retention: 1h30m}, snapshotCount: 5000}}`},
		{name: "compaction by revisions", spec: `{etcd: {autoCompaction: {mode: Revision, retention: "10000"}}}`},
		{name: "the JSON gateway", spec: `{etcd: {extraArgs: [{name: enable-grpc-gateway, value: "true"}]}}`},
		{name: "no extra flags", spec: `{etcd: {extraArgs: []}}`},
		{name: "labels and annotations of others",
			spec: `{podTemplate: {metadata: {labels: {team: a, quorate.devs/x: other},
			annotations: {example.com/quorate.dev: x}}}}`},
		{name: "inherited labels and annotations", spec: `{inheritedMetadata: {
			labels: {cost-center: "4711", app.kubernetes.io/part-of: shop}, annotations: {example.com/contact: a}}}`},
		{name: "what charts render for unset values", spec: `{image: {}, storage: {}, etcd: {}, tls: {},
			inheritedMetadata: {}, clientService: {}, repair: {}, maintenance: {defragmentation: {}}, podTemplate: {metadata: {},
			spec: {resources: {}, affinity: {}, nodeSelector: {}, tolerations: [], securityContext: {}}}}`},
		{name: "a load balancer",
			spec: `{clientService: {type: LoadBalancer, loadBalancerClass: internal, annotations: {a: b}}}`},
		{name: "clients that stay in their zone", spec: `{clientService: {trafficDistribution: PreferSameZone}}`},
		{name: "the former name of that", spec: `{clientService: {trafficDistribution: PreferClose}}`},
		{name: "a VolumeAttributesClass", spec: `{storage: {volumeAttributesClassName: iops-6000}}`},
		{name: "resources and scheduling", spec: `{podTemplate: {spec: {resources: {requests: {cpu: 1, memory: 2Gi}},
			nodeSelector: {disk: ssd}, tolerations: [{key: etcd, operator: Exists}], priorityClassName: high,
			topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]}}}`},
		{name: "quantities in every notation", spec: `{podTemplate: {spec: {resources: {requests: {cpu: ".5", memory: 1.2Gi,
			ephemeral-storage: "1E9"}, limits: {cpu: "15e-1", memory: "+2000000000", ephemeral-storage: 2G}}}}}`},
		{name: "a registry with a port", spec: `{image: {repository: "registry.example:5000/etcd-development/etcd",
			digest: "sha256:` + strings.Repeat("0a", 32) + `", pullPolicy: Always, pullSecrets: [{name: registry}]}}`},
		{name: "paused", spec: `{paused: true}`},
		{name: "hibernated", spec: `{hibernated: true}`},
		{name: "ephemeral storage that is not hibernated", spec: `{hibernated: false, storage: {ephemeral: {}}}`},
	}
	for _, version := range []string{"3.5.32", "3.5.35", "3.5.100", "3.6.14", "3.6.16", "3.7.2", "3.7.3", "3.7.10"} {
		cases = append(cases, specCase{name: "etcd " + version, spec: fmt.Sprintf(`{version: %s}`, version)})
	}
	for name, value := range map[string]string{
		"auth-token-ttl": "300", "backend-batch-interval": "100ms", "backend-batch-limit": "10000",
		"backend-bbolt-freelist-type": "map", "bcrypt-cost": "10", "compaction-batch-limit": "1000",
		"compaction-sleep-interval": "10ms", "grpc-keepalive-interval": "2h", "grpc-keepalive-min-time": "5s",
		"grpc-keepalive-timeout": "20s", "log-level": "debug", "max-concurrent-streams": "1000",
		"max-request-bytes": "1572864", "max-snapshots": "5", "max-txn-ops": "128", "max-wals": "5",
		"metrics":                "extensive",
		"warning-apply-duration": "100ms", "warning-unary-request-duration": "300ms",
		"watch-progress-notify-interval": "10m", "snapshot-catchup-entries": "100",
	} {
		cases = append(cases, specCase{name: "the flag " + name, spec: extraArg(name, value)})
	}
	return append(append(append(cases, acceptedTLS()...), acceptedRepairs()...), acceptedRestores()...)
}
