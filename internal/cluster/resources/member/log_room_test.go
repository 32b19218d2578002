package member

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func sized(size string) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.Size = spectest.Quantity(size) }
}

func extraArg(name, value string) func(*v1alpha1.EtcdCluster) {
	return spectest.EtcdOptions(v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: name, Value: value}}})
}

func TestLogLimit_FitsLogRoom(t *testing.T) {
	for name, c := range map[string]*v1alpha1.EtcdCluster{
		"the smallest volume":               spectest.Cluster(sized(fmt.Sprint(SmallestVolume))),
		"the default volume":                spectest.Cluster(),
		"a large volume":                    spectest.Cluster(sized("1Ti")),
		"larger requests":                   spectest.Cluster(extraArg(flagMaxRequest, "10485760")),
		"more files":                        spectest.Cluster(extraArg(flagMaxWALs, "10")),
		"ephemeral storage":                 spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "4Gi")),
		"ephemeral storage without a limit": spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "")),
	} {
		in := spectest.Bootstrapped(c, 0, "3.7.3")
		size := StorageSize(c)
		limit, room := LogLimitOf(Flags(c, in, state.Start{})), LogRoom(StorageBytes(c, size.Value()))
		if limit <= 0 || limit > room {
			t.Errorf("%s: the log may take %d bytes, want at most %d", name, limit, room)
		}
		if got := LogLimit(c, size.Value()); got != limit {
			t.Errorf("%s: the log of a member that is started now may take %d bytes, want %d as its flags say", name, got, limit)
		}
		if former := LogLimitOf(FormerFlags(c, in, state.Start{})); former < 10000*etcdLogBounds.request {
			t.Errorf("%s: the log of a former release might take %d bytes, want 10000 entries", name, former)
		}
	}
}

func TestLogLimit_UserSettings(t *testing.T) {
	given := spectest.Cluster(spectest.EtcdOptions(v1alpha1.EtcdOptions{
		SnapshotCount: new(int64(20000)), ExtraArgs: []v1alpha1.ExtraArg{{Name: flagMaxWALs, Value: "7"}},
	}))
	flags := argsOf(given, "3.7.3")
	for _, want := range []string{"--snapshot-count=20000", "--max-wals=7"} {
		if !slices.Contains(flags, want) {
			t.Errorf("etcd gets %q, want %s", flags, want)
		}
	}
	if got, want := LogLimitOf(flags), int64(20000*1572864+10*64_000_000); got != want {
		t.Errorf("its log may take %d bytes, want %d", got, want)
	}
	if got := LogLimitOf([]string{"--name=a"}); got != 0 {
		t.Errorf("flags without log settings give %d bytes, want 0", got)
	}
}

// The hashes are those that Pods of the releases have recorded.
func TestFormerFlags_MatchReleases(t *testing.T) {
	memory := spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralMemory, "1Gi"))
	for want, flags := range map[string][]string{
		"135001a5659a3f37": FormerFlags(spectest.Cluster(), spectest.Bootstrapped(spectest.Cluster(), 0, "3.6.16"), state.Start{Trust: spectest.Trust}),
		"917b74b7cc2a14c3": FormerFlags(memory, spectest.Bootstrapped(memory, 2, "3.5.35"), state.Start{IPv6: true, Trust: spectest.Trust}),
	} {
		if got := FlagsHash(flags); got != want {
			t.Errorf("the hash is %s, want %s, of %q", got, want, flags)
		}
	}
}
