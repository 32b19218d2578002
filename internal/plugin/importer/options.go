package importer

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// ofScripts are variables that configure Bitnami's scripts, not etcd.
var ofScripts = []string{
	"on-k8s", "cluster-domain", "disaster-recovery", "start-from-snapshot", "init-snapshot-filename",
	"init-snapshots-dir", "snapshots-dir", "snapshot-history-limit", "root-password", "root-password-file",
	"disable-prestop", "disable-store-member-id", "preupgrade-start-delay", "extra-auth-flags",
}

// replaced are the flags for identity, addresses and certificates, which the operator sets itself.
var replaced = []string{
	"name", "data-dir", "config-file", "advertise-client-urls", "listen-client-urls", "listen-peer-urls",
	"initial-advertise-peer-urls", "initial-cluster", "initial-cluster-state", "initial-cluster-token",
	"discovery", "discovery-srv", "cert-file", "key-file", "trusted-ca-file", "client-cert-auth", "auto-tls",
	"peer-cert-file", "peer-key-file", "peer-trusted-ca-file", "peer-client-cert-auth", "peer-auto-tls",
	"logger", "log-outputs", "auto-compaction-mode",
}

// consequences say what it means that a flag has no counterpart.
var consequences = map[string]string{
	"auth-token":            "Quorate uses etcd's simple tokens",
	"enable-v2":             "the v2 API is not served, and its data is NOT copied",
	"listen-metrics-urls":   "metrics and health checks are on port 2381",
	"wal-dir":               "the write-ahead log shares the volume with the database",
	"initial-corrupt-check": "the operator configures etcd's corruption checks",
	"cipher-suites":         "set tls.cipherSuites, which accepts only the suites that gRPC can use",
	"corrupt-check-time":    "the operator configures etcd's corruption checks",
}

const gatewayFlag = "enable-grpc-gateway"

// options translates etcd's flags. A comment names a setting, but never its value, which may be a password.
func (t *translation) options() {
	t.cluster.Spec.Etcd = &v1alpha1.EtcdOptions{}
	if _, set := t.config.flags[gatewayFlag]; !set {
		t.extraArg(gatewayFlag, "true")
		t.comment("spec.etcd.extraArgs", "etcd serves the JSON gateway by default, and Quorate does not. Remove "+
			"%s if all clients use gRPC.", gatewayFlag)
	}
	for _, flag := range slices.Sorted(maps.Keys(t.config.flags)) {
		s := t.config.flags[flag]
		switch {
		case slices.Contains(replaced, flag), slices.Contains(ofScripts, flag):
		case flag == "enable-v2" && !t.config.enabled(flag), flag == "auth-token" && s.value == "simple":
		case consequences[flag] != "":
			t.skip("%s: %s.", s.spelled, consequences[flag])
		case strings.Contains(s.value, unknown) && s.from != nil:
			t.skip("%s: its value is in %s %s, and was not read.", s.spelled, s.from.kind(), s.from.name)
		case strings.Contains(s.value, unknown):
			t.skip("%s: its value is computed when the container starts.", s.spelled)
		default:
			if problem := t.option(flag, s.value); problem != "" {
				t.skip("%s: %s.", s.spelled, problem)
			}
		}
	}
	t.keepQuota()
	t.fitSnapshotCount()
	for _, name := range t.config.variables {
		if strings.HasPrefix(name, "GO") || strings.HasSuffix(strings.ToUpper(name), "_PROXY") {
			t.skip("%s: if the members need it, add it to podTemplate.spec.env. They never use a proxy.", name)
		}
	}
	for _, what := range slices.Compact(t.config.unread) {
		t.warn("Could not read %s. Compare the source's settings with this manifest yourself.", what)
	}
	if t.cluster.Spec.Etcd.AutoCompaction == nil {
		t.comment("spec.etcd", "No automatic compaction was found. Unless a client such as kube-apiserver compacts, "+
			"add autoCompaction: {mode: Periodic, retention: 1h}.")
	}
}

// etcdQuota is etcd's default quota.
const etcdQuota = 2 << 30

// keepQuota enlarges volumes that have no room for the source's quota.
func (t *translation) keepQuota() {
	const gibibyte = 1 << 30
	size := t.size()
	quota, room := int64(etcdQuota), member.DatabaseRoom(size.Value())
	if set := t.cluster.Spec.Etcd.QuotaBackendBytes; set != nil {
		quota, room = set.Value(), size.Value()/2
	}
	if quota > room {
		t.cluster.Spec.Storage.Size = resource.NewQuantity((quota*5/2+gibibyte-1)/gibibyte*gibibyte, resource.BinarySI)
		t.comment("spec.storage.size", "More than %s, so that the source's quota of %s fits next to the log and a "+
			"defragmentation.", &size, state.FormatBytes(quota))
	}
}

// fitSnapshotCount leaves out a snapshot count whose log would not fit the volume.
func (t *translation) fitSnapshotCount() {
	size, e := t.size(), t.cluster.Spec.Etcd
	if e.SnapshotCount != nil && member.LogLimit(t.cluster, size.Value()) > member.LogRoom(size.Value()) {
		t.skip("%s: with %d, the log could fill the volume, so the operator chooses a count that fits.",
			t.config.flags["snapshot-count"].spelled, *e.SnapshotCount)
		e.SnapshotCount = nil
	}
}

const outOfRange = "its value is outside the range that Quorate accepts"

// option translates one flag, or returns why it cannot.
func (t *translation) option(flag, value string) (problem string) {
	e := t.cluster.Spec.Etcd
	n, err := strconv.ParseInt(value, 10, 64)
	within := func(low, high int64) bool { return err == nil && low <= n && n <= high }
	switch flag {
	case "auto-compaction-retention":
		return t.compaction(value)
	case "tls-min-version":
		t.minTLSVersion(v1alpha1.TLSVersion(value))
	case "heartbeat-interval", "election-timeout":
		if !within(10, 50_000) || (flag == "heartbeat-interval" && n > 10_000) {
			return outOfRange
		}
		d := &metav1.Duration{Duration: time.Duration(n) * time.Millisecond}
		if flag == "heartbeat-interval" {
			e.HeartbeatInterval = d
		} else {
			e.ElectionTimeout = d
		}
	case "snapshot-count":
		if !within(100, 1_000_000) {
			return outOfRange
		}
		e.SnapshotCount = &n
	case "quota-backend-bytes":
		if within(0, 0) {
			return ""
		}
		if !within(16<<20, 1<<50) {
			return outOfRange
		}
		e.QuotaBackendBytes = resource.NewQuantity(n, resource.BinarySI)
	default:
		return t.extraArg(flag, value)
	}
	return ""
}

// minTLSVersion keeps TLS 1.3. The only other value that etcd starts with is the default.
func (t *translation) minTLSVersion(version v1alpha1.TLSVersion) {
	if version == v1alpha1.TLSVersion13 {
		t.cluster.Spec.TLS = cmp.Or(t.cluster.Spec.TLS, &v1alpha1.TLSSpec{})
		t.cluster.Spec.TLS.MinVersion = &version
	}
}

func (t *translation) compaction(retention string) (problem string) {
	a := v1alpha1.AutoCompaction{Mode: v1alpha1.AutoCompactionPeriodic, Retention: retention}
	n, notNumber := strconv.ParseUint(retention, 10, 63)
	d, notDuration := time.ParseDuration(retention)
	switch mode := t.config.text("auto-compaction-mode"); {
	case notDuration == nil && d == 0:
		return ""
	case mode == "revision" && notNumber == nil:
		a = v1alpha1.AutoCompaction{Mode: v1alpha1.AutoCompactionRevision, Retention: strconv.FormatUint(n, 10)}
	case mode != "" && mode != "periodic":
		return "it does not fit the compaction mode, or the mode could not be read"
	case notNumber == nil:
		a.Retention += "h" // etcd server/embed/etcd.go, parseCompactionRetention
	case notDuration != nil || d < time.Second:
		return outOfRange
	case strings.Contains(retention, ".") || strings.Contains(retention, "ms"):
		a.Retention = d.Round(time.Second).String()
	}
	t.cluster.Spec.Etcd.AutoCompaction = &a
	return ""
}

// extraArg adds the flag if the operator's own validation accepts it.
func (t *translation) extraArg(flag, value string) (problem string) {
	if on, err := strconv.ParseBool(value); flag == gatewayFlag && err == nil {
		value = strconv.FormatBool(on)
	}
	if (flag == "log-level" && value == "info") || (flag == gatewayFlag && value == "false") {
		return "" // the defaults
	}
	if !member.IsExtraArg(flag) {
		return "Quorate has no such setting"
	}
	arg := v1alpha1.ExtraArg{Name: flag, Value: value}
	alone := &v1alpha1.EtcdCluster{}
	alone.Spec.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{arg}}
	// The API takes numbers of up to nine digits.
	_, notNumber := strconv.ParseUint(value, 10, 64)
	if len(member.Validate(alone, *t.cluster.Spec.Version)) > 0 || (notNumber == nil && len(value) > 9) {
		return outOfRange + " for this version of etcd"
	}
	t.cluster.Spec.Etcd.ExtraArgs = append(t.cluster.Spec.Etcd.ExtraArgs, arg)
	return ""
}
