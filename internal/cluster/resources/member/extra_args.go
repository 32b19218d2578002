package member

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// extraFlag is a flag that the operator knows: its names, and what its value must be.
type extraFlag struct {
	names names
	check func(value string) error
}

// extraFlags are etcd's flags that are not refused. Any other name is passed on as it is, for releases that add flags.
func extraFlags() []extraFlag {
	return append(uncheckedFlags(), []extraFlag{
		{always("auth-token-ttl"), number(1, math.MaxInt32)},
		{always("backend-batch-interval"), duration(time.Millisecond)},
		{always("backend-batch-limit"), number(1, math.MaxInt32)},
		{always("backend-bbolt-freelist-type"), oneOf("array", "map")},
		// golang.org/x/crypto/bcrypt: etcd silently takes its default outside these.
		{always("bcrypt-cost"), number(4, 31)},
		{graduated(flagBatchLimit), number(1, math.MaxInt32)},
		{graduated(flagBatchPause), duration(time.Nanosecond)},
		{always(metadata.FlagGateway), oneOf("true", "false")},
		{always("grpc-keepalive-interval"), duration(0)},
		{always(flagMinTime), duration(0)},
		{always("grpc-keepalive-timeout"), duration(0)},
		{always("log-level"), oneOf("debug", "info", "warn", "error", "panic", "fatal")},
		{always("max-concurrent-streams"), number(1, math.MaxUint32)},
		// It bounds etcd's own proposals too: with a few bytes no member could ever publish itself (tried).
		{always(flagMaxRequest), number(64<<10, math.MaxInt32)},
		// 0 keeps all files: they would fill the volume.
		{always("max-snapshots"), number(1, math.MaxInt32)},
		{always("max-txn-ops"), number(1, math.MaxInt32)},
		{always(flagMaxWALs), number(1, math.MaxInt32)},
		{always("metrics"), oneOf("basic", "extensive")},
		// etcd takes 0 for its default of 5000. A follower that is further behind needs a copy of the whole database.
		{graduated("snapshot-catchup-entries"), number(1, math.MaxInt32)},
		{graduated("warning-apply-duration"), duration(time.Nanosecond)},
		{names{name: "warning-unary-request-duration", since: "3.6"}, duration(time.Nanosecond)},
		// etcd server/etcdserver/api/v3rpc/watch.go, minWatchProgressInterval.
		{graduated("watch-progress-notify-interval"), duration(100 * time.Millisecond)},
	}...)
}

// uncheckedFlags leave their values to etcd.
func uncheckedFlags() []extraFlag {
	var flags []extraFlag
	for _, n := range []names{
		always("auth-token"), always("cors"), always("enable-pprof"), always("initial-election-tick-advance"),
		always("raft-read-timeout"), always("raft-write-timeout"), always("socket-reuse-address"),
		always("socket-reuse-port"), {name: "log-format", since: "3.6"},
		graduated("bootstrap-defrag-threshold-megabytes"), graduated("compact-hash-check-time"),
		graduated("corrupt-check-time"), graduated("downgrade-check-time"), graduated("memory-mlock"),
		graduated(flagTracing), graduated("distributed-tracing-address"), graduated("distributed-tracing-instance-id"),
		graduated("distributed-tracing-sampling-rate"), graduated("distributed-tracing-service-name"),
	} {
		flags = append(flags, extraFlag{n, anyValue})
	}
	return flags
}

func anyValue(string) error { return nil }

func (f extraFlag) name() string { return f.names.name }

func extraFlagNamed(name string) (extraFlag, bool) {
	flags := extraFlags()
	i := slices.IndexFunc(flags, func(f extraFlag) bool { return f.name() == name })
	if i < 0 {
		return extraFlag{}, false
	}
	return flags[i], true
}

// IsExtraArg reports whether etcd is known to have the flag, and spec.etcd.extraArgs may set it.
func IsExtraArg(name string) bool {
	_, known := extraFlagNamed(name)
	return known || name == flagGates
}

// translate returns the flags that an entry of spec.etcd.extraArgs becomes in a minor version, with their values.
func translate(arg v1alpha1.ExtraArg, minor string) (map[string]string, error) {
	if why := whyRefused(arg.Name); why != "" {
		return nil, fmt.Errorf("cannot be set, because %s: remove it", why)
	}
	if arg.Name == flagGates {
		return gateFlags(arg.Value, minor)
	}
	f, known := extraFlagNamed(arg.Name)
	if !known {
		f = extraFlag{always(arg.Name), anyValue}
	}
	if f.names.in(minor) == "" {
		return nil, notIn(minor)
	}
	if err := f.check(arg.Value); err != nil {
		return nil, err
	}
	if d, err := time.ParseDuration(arg.Value); arg.Name == flagMinTime && err == nil && d == 0 {
		arg.Value = anyPings
	}
	return map[string]string{f.names.in(minor): arg.Value}, nil
}

func notIn(minor string) error {
	return fmt.Errorf("does not exist in etcd %s: remove it, or set spec.version to a later minor version", minor)
}

// extraArgs returns the user's flags under the names of one minor. It leaves out what Validate refuses, because voters
// without Pods start while the spec is refused.
func extraArgs(e v1alpha1.EtcdOptions, minor string) map[string]string {
	all := map[string]string{}
	for _, arg := range e.ExtraArgs {
		if flags, err := translate(arg, minor); err == nil {
			maps.Copy(all, flags)
		}
	}
	return all
}

func (f *findings) extraArgs(args []v1alpha1.ExtraArg, minor string) {
	for _, arg := range args {
		if _, err := translate(arg, minor); err != nil {
			f.addf("spec.etcd.extraArgs["+arg.Name+"]", "%v", err)
		}
	}
}

const flagTracing = "enable-distributed-tracing"

// flagMinTime is the minimum interval between a client's pings. With 0, etcd uses gRPC's default of five minutes
// (embed/etcd.go) and closes connections that ping every 10 s, as many do. With anyPings, none are closed.
const (
	flagMinTime = "grpc-keepalive-min-time"
	anyPings    = "1ms"
)

// ownPings is how often the operator pings a member while a call is pending. etcd closes connections that ping more
// often than it allows (go.etcd.io/etcd/server/v3/embed, Config.GRPCKeepAliveMinTime).
const ownPings = 10 * time.Second

// pings reports a ping limit that the operator's own calls of several seconds would exceed. Members that use TLS have
// no such limit.
func (f *findings) pings(args []v1alpha1.ExtraArg) {
	for _, arg := range args {
		if d, err := time.ParseDuration(arg.Value); arg.Name == flagMinTime && err == nil && d > ownPings {
			f.addf("spec.etcd.extraArgs["+arg.Name+"]", "is %s, but the operator pings every %s during a call, so etcd "+
				"would close the connection during a defragmentation: set it to %s or less", arg.Value, ownPings, ownPings)
		}
	}
}

func number(low, high int64) func(string) error {
	return func(value string) error {
		n, err := strconv.ParseInt(value, 10, 64)
		if err != nil || n < low || n > high {
			return fmt.Errorf("is %q: use a whole number from %d to %d", value, low, high)
		}
		return nil
	}
}

func duration(low time.Duration) func(string) error {
	return func(value string) error {
		d, err := time.ParseDuration(value)
		if err != nil || d < low {
			return fmt.Errorf("is %q: use a duration of at least %s with a unit, such as 10s", value, low)
		}
		return nil
	}
}

func oneOf(allowed ...string) func(string) error {
	return func(value string) error {
		if !slices.Contains(allowed, value) {
			return fmt.Errorf("is %q: use one of %s", value, strings.Join(allowed, ", "))
		}
		return nil
	}
}

// ExtraArgs returns spec.etcd.extraArgs.
func ExtraArgs(c *v1alpha1.EtcdCluster) []v1alpha1.ExtraArg {
	if c.Spec.Etcd == nil {
		return nil
	}
	return c.Spec.Etcd.ExtraArgs
}
