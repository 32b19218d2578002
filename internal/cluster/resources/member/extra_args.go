package member

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// extraFlag is a flag that spec.etcd.extraArgs may set: its names in the minors, the last being the API's, and what
// its value must be.
type extraFlag struct {
	names names
	check func(value string) error
}

// extraFlags is the allow-list. None of them touches identity, membership, URLs, the data directory or durability.
func extraFlags() []extraFlag {
	return []extraFlag{
		{always("auth-token-ttl"), number(1, math.MaxInt32)},
		{always("backend-batch-interval"), duration(time.Millisecond)},
		{always("backend-batch-limit"), number(1, math.MaxInt32)},
		{always("backend-bbolt-freelist-type"), oneOf("array", "map")},
		// golang.org/x/crypto/bcrypt: etcd silently takes its default outside these.
		{always("bcrypt-cost"), number(4, 31)},
		{graduated("compaction-batch-limit"), number(1, math.MaxInt32)},
		{graduated("compaction-sleep-interval"), duration(time.Nanosecond)},
		{always(FlagGateway), oneOf("true", "false")},
		// Without TLS only: with it gRPC runs behind Go's HTTP server, which does not heed them (embed/serve.go).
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
		{since36("warning-unary-request-duration"), duration(time.Nanosecond)},
		// etcd server/etcdserver/api/v3rpc/watch.go, minWatchProgressInterval.
		{graduated("watch-progress-notify-interval"), duration(100 * time.Millisecond)},
	}
}

func (f extraFlag) name() string { return f.names[minors-1] }

func extraFlagNamed(name string) (extraFlag, bool) {
	flags := extraFlags()
	i := slices.IndexFunc(flags, func(f extraFlag) bool { return f.name() == name })
	if i < 0 {
		return extraFlag{}, false
	}
	return flags[i], true
}

// IsExtraArg reports whether spec.etcd.extraArgs may set the flag.
func IsExtraArg(name string) bool {
	_, allowed := extraFlagNamed(name)
	return allowed
}

// extraValues are the user's flags under the names of one minor.
type extraValues struct {
	order  []string
	values map[string]string
}

// extraArgs leaves out what Validate refuses: a flag that the minor does not know, or a value that it does not take,
// would keep the member from starting.
func extraArgs(e v1alpha1.EtcdOptions, m minor) extraValues {
	out := extraValues{values: map[string]string{}}
	for _, arg := range e.ExtraArgs {
		if f, ok := extraFlagNamed(arg.Name); ok && f.names[m] != "" && f.check(arg.Value) == nil {
			out.order = append(out.order, f.names[m])
			out.values[f.names[m]] = arg.Value
			if d, err := time.ParseDuration(arg.Value); arg.Name == flagMinTime && err == nil && d == 0 {
				out.values[f.names[m]] = anyPings
			}
		}
	}
	slices.Sort(out.order)
	return out
}

func (f *findings) extraArgs(args []v1alpha1.ExtraArg, m minor) {
	for _, arg := range args {
		field := "spec.etcd.extraArgs[" + arg.Name + "]"
		known, ok := extraFlagNamed(arg.Name)
		switch {
		case !ok:
			f.addf(field, "is not an allowed flag: remove it")
		case known.names[m] == "":
			f.addf(field, "does not exist in etcd %s: remove it, or set spec.version to a later minor version", m)
		default:
			if err := known.check(arg.Value); err != nil {
				f.addf(field, "%v", err)
			}
		}
	}
}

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
