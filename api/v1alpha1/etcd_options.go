package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// EtcdOptions configures the etcd servers. The options apply to every member.
//
// +kubebuilder:validation:XValidation:rule="(has(self.electionTimeout) ? duration(self.electionTimeout) : duration('1s')).getMilliseconds() >= 5 * (has(self.heartbeatInterval) ? duration(self.heartbeatInterval) : duration('100ms')).getMilliseconds()",message="electionTimeout (1s when not set) must be at least 5 times heartbeatInterval (100ms when not set): etcd refuses to start otherwise"
type EtcdOptions struct {
	// quotaBackendBytes is the database size at which etcd raises the NOSPACE alarm and rejects writes, for example
	// "2Gi". Defaults to 40% of the volume, up to 8Gi.
	// +optional
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('16Mi')) >= 0",message="quotaBackendBytes must be a quantity of at least 16Mi, such as 2Gi"
	QuotaBackendBytes *resource.Quantity `json:"quotaBackendBytes,omitempty"`

	// autoCompaction discards old revisions periodically. Without it, the operator keeps about the last hour
	// (see maintenance.compactOnNoSpace). A Periodic retention of an hour or more is safe for a kube-apiserver. Setting
	// it, or shortening its retention, during a NOSPACE alarm compacts at once.
	// +optional
	AutoCompaction *AutoCompaction `json:"autoCompaction,omitempty"`

	// snapshotCount is the number of write-ahead log (WAL) entries after which etcd takes a Raft snapshot and can
	// delete them. Defaults to the number of maximum-size requests that fit in a fifth of the volume, between 100 and
	// 10000. With a higher value, large requests can fill the volume.
	// +optional
	// +kubebuilder:validation:Minimum=100
	// +kubebuilder:validation:Maximum=1000000
	SnapshotCount *int64 `json:"snapshotCount,omitempty"`

	// heartbeatInterval is the Raft heartbeat interval in whole milliseconds, from 10ms to 10s. Defaults to 100ms.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+ms|[0-9]+([.][0-9]{1,3})?[sm])+$') && duration(self) >= duration('10ms') && duration(self) <= duration('10s')",message="heartbeatInterval must be a duration in whole milliseconds between 10ms and 10s, such as 100ms"
	HeartbeatInterval *metav1.Duration `json:"heartbeatInterval,omitempty"`

	// electionTimeout is the Raft election timeout in whole milliseconds: at least 5 times heartbeatInterval and at
	// most 50s. Defaults to 1s.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+ms|[0-9]+([.][0-9]{1,3})?[sm])+$') && duration(self) <= duration('50s')",message="electionTimeout must be a duration in whole milliseconds of at most 50s, such as 1s: etcd refuses to start otherwise"
	ElectionTimeout *metav1.Duration `json:"electionTimeout,omitempty"`

	// httpPort moves etcd's HTTP API (the JSON gateway, /version and /health) from port 2379 to this port, such as 2382.
	// Port 2379 then serves only gRPC, which is faster with TLS, and lets a member finish its requests before it stops.
	// HTTP clients must use status.httpEndpoints. Changing it restarts the members one at a time.
	// +optional
	// +kubebuilder:validation:Minimum=1024
	// +kubebuilder:validation:Maximum=65535
	// +kubebuilder:validation:XValidation:rule="!(self in [2379, 2380, 2381])",message="httpPort cannot be 2379, 2380 or 2381, which serve gRPC, peers and metrics: use a free port, such as 2382"
	HTTPPort *int32 `json:"httpPort,omitempty"`

	// extraArgs sets additional etcd flags, except those that the operator manages or that endanger the data. Use the
	// etcd 3.7 names; the operator translates them for older versions. For example, set enable-grpc-gateway to "true"
	// for HTTP/JSON clients such as Patroni, APISIX and OpenStack.
	// See https://github.com/quorate/quorate/blob/main/docs/reference/extra-args.md
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=32
	ExtraArgs []ExtraArg `json:"extraArgs,omitempty"`
}

// AutoCompactionMode selects whether retention is measured in time or in revisions.
// +kubebuilder:validation:Enum=Periodic;Revision
type AutoCompactionMode string

const (
	// AutoCompactionPeriodic keeps the revisions of the last retention period, a duration such as "10h".
	AutoCompactionPeriodic AutoCompactionMode = "Periodic"
	// AutoCompactionRevision keeps the last retention revisions, a number such as "10000".
	AutoCompactionRevision AutoCompactionMode = "Revision"
)

// AutoCompaction configures automatic compaction of old revisions.
//
// +kubebuilder:validation:XValidation:rule="self.mode == 'Periodic' ? self.retention.matches('^([0-9]{1,5}d)?([0-9]+(h|m|s))*$') && self.retention.matches('[1-9]') : self.retention.matches('^[1-9][0-9]*$')",fieldPath=".retention",message="retention must be a duration above 0 such as 10h (units: d for days, h, m, s) when mode is Periodic, and a number of revisions such as 10000 when mode is Revision"
type AutoCompaction struct {
	// mode selects whether history is retained by age (Periodic) or by number of revisions (Revision).
	// +required
	Mode AutoCompactionMode `json:"mode,omitempty"`

	// retention is how much history to keep: a duration ("10h", "7d") for Periodic, a count ("10000") for Revision.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:example="10000"
	Retention string `json:"retention,omitempty"`
}

// ExtraArg is an etcd flag. The values of common flags are validated, and etcd checks the others when it starts.
//
// +kubebuilder:validation:XValidation:rule="!(self.name in ['backend-batch-interval', 'compaction-sleep-interval', 'grpc-keepalive-interval', 'grpc-keepalive-min-time', 'grpc-keepalive-timeout', 'warning-apply-duration', 'warning-unary-request-duration', 'watch-progress-notify-interval']) || self.value.matches('^([0-9]+([.][0-9]+)?(ms|s|m|h))+$')",fieldPath=".value",message="this flag takes a duration such as 100ms or 10s (units: h, m, s, ms)"
// +kubebuilder:validation:XValidation:rule="!(self.name in ['auth-token-ttl', 'backend-batch-limit', 'bcrypt-cost', 'compaction-batch-limit', 'max-concurrent-streams', 'max-request-bytes', 'max-snapshots', 'max-txn-ops', 'max-wals', 'snapshot-catchup-entries']) || self.value.matches('^(0|[1-9][0-9]{0,8})$')",fieldPath=".value",message="this flag takes a whole number of at most 9 digits"
// +kubebuilder:validation:XValidation:rule="self.name != 'log-level' || self.value in ['debug', 'info', 'warn', 'error', 'panic', 'fatal']",fieldPath=".value",message="log-level must be debug, info, warn, error, panic or fatal"
// +kubebuilder:validation:XValidation:rule="self.name != 'metrics' || self.value in ['basic', 'extensive']",fieldPath=".value",message="metrics must be basic or extensive"
// +kubebuilder:validation:XValidation:rule="self.name != 'backend-bbolt-freelist-type' || self.value in ['array', 'map']",fieldPath=".value",message="backend-bbolt-freelist-type must be array or map"
// +kubebuilder:validation:XValidation:rule="self.name != 'enable-grpc-gateway' || self.value in ['true', 'false']",fieldPath=".value",message="enable-grpc-gateway must be true or false"
// +kubebuilder:validation:XValidation:rule="self.name != 'feature-gates' || self.value.matches('^[A-Za-z0-9]+=(true|false)(,[A-Za-z0-9]+=(true|false))*$')",fieldPath=".value",message="feature-gates takes a list such as LeaseCheckpoint=true,LeaseCheckpointPersist=true"
// +kubebuilder:validation:XValidation:rule="self.name != 'feature-gates' || !self.value.matches('(^|,)(InitialCorruptCheck|CompactHashCheck)=')",fieldPath=".value",message="the operator sets InitialCorruptCheck and CompactHashCheck, which detect corrupt data: remove them"
type ExtraArg struct {
	// name is the etcd 3.7 name of the flag, without leading dashes.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z][-a-z0-9]*$')",message="name must be only the name of a flag, without leading dashes, such as max-txn-ops"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(name|data-dir|wal-dir|config-file|initial-cluster.*|discovery.*|proxy.*|force-new-cluster|max-learners|strict-reconfig-check)$')",message="this flag cannot be set: the operator manages identity, membership and the data directory"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(.*-urls|host-whitelist)$')",message="this flag cannot be set: the operator sets the addresses on which it and the clients reach members"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^((.*-)?(cert|key|ca|crl)-file|.*cert-(auth|allowed-.*|validity)|.*auto-tls|peer-skip-client-san-verification|tls-max-version)$')",message="this flag cannot be set: the operator manages TLS, which spec.tls configures"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(quota-backend-bytes|snapshot-count|heartbeat-interval|election-timeout|auto-compaction-.*|tls-min-version|cipher-suites)$')",message="this flag cannot be set: it has its own field in spec.etcd or spec.tls"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(unsafe-.*|pre-vote|enable-v2|v2-deprecation)$')",message="this flag cannot be set: it can lose acknowledged writes or disrupt the quorum"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(logger|log-outputs|.*log-rotation.*|version|help|h)$')",message="this flag cannot be set: etcd must run and log to standard error, where the operator reads why it failed"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(experimental-.*)$')",message="this flag cannot be set: the operator adds this prefix where etcd needs it, so use the flag or feature gate of etcd 3.7"
	Name string `json:"name,omitempty"`

	// value is the value of the flag.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:example="1024"
	Value string `json:"value,omitempty"`
}
