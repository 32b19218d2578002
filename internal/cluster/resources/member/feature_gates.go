package member

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

const (
	flagGates = "feature-gates"
	// ownGates are set by the operator; see serverFlags.
	ownGates = "InitialCorruptCheck|CompactHashCheck"
)

var (
	gateList = regexp.MustCompile(`^[A-Za-z0-9]+=(true|false)(,[A-Za-z0-9]+=(true|false))*$`)
	ownGate  = regexp.MustCompile(`(^|,)(` + ownGates + `)=`)
)

// gateFlags35 are the flags that etcd 3.5, which has no feature gates, has instead.
var gateFlags35 = map[string]string{
	"LeaseCheckpoint":              "experimental-enable-lease-checkpoint",
	"LeaseCheckpointPersist":       "experimental-enable-lease-checkpoint-persist",
	"StopGRPCServiceOnDefrag":      "experimental-stop-grpc-service-on-defrag",
	"TxnModeWriteWithSharedBuffer": "experimental-txn-mode-write-with-shared-buffer",
}

// gateFlags translates the user's feature gates into the flags of a minor version.
func gateFlags(list, minor string) (map[string]string, error) {
	switch {
	case !gateList.MatchString(list):
		return nil, fmt.Errorf("is %q: use a list such as LeaseCheckpoint=true,LeaseCheckpointPersist=true", list)
	case ownGate.MatchString(list):
		return nil, errors.New("has a corruption check, which the operator sets: remove it")
	case minor != "3.5":
		return map[string]string{flagGates: list}, nil
	}
	flags := map[string]string{}
	for setting := range strings.SplitSeq(list, ",") {
		gate, value, _ := strings.Cut(setting, "=")
		if gateFlags35[gate] == "" {
			return nil, fmt.Errorf("has %s, which %w", gate, notIn(minor))
		}
		flags[gateFlags35[gate]] = value
	}
	return flags, nil
}
