package member

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

func TestExtraArgs_PassThrough(t *testing.T) {
	c := spectest.Cluster(spectest.EtcdOptions(v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{
		{Name: "flag-of-a-later-release", Value: "a b"}, {Name: "corrupt-check-time", Value: "4h"},
		{Name: flagGates, Value: "LeaseCheckpoint=true,LeaseCheckpointPersist=true"},
	}}))
	for version, want := range map[string][]string{
		"3.5.35": {
			"--flag-of-a-later-release=a b", "--experimental-corrupt-check-time=4h", "--experimental-initial-corrupt-check=true",
			"--experimental-enable-lease-checkpoint=true", "--experimental-enable-lease-checkpoint-persist=true",
		},
		"3.7.3": {
			"--flag-of-a-later-release=a b", "--corrupt-check-time=4h",
			"--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true,LeaseCheckpoint=true,LeaseCheckpointPersist=true",
		},
	} {
		got := argsOf(c, version)
		for _, arg := range want {
			if !slices.Contains(got, arg) {
				t.Errorf("etcd %s does not get %s: %q", version, arg, got)
			}
		}
		if problems := Validate(c, version); len(problems) > 0 {
			t.Errorf("etcd %s: %q", version, problems)
		}
	}
}

func TestExtraArgs_RefuseWhatTheOperatorSets(t *testing.T) {
	for _, f := range flagTable() {
		for _, minor := range releases.Minors() {
			if name := f.names.in(minor); name != "" && whyRefused(name) == "" && !IsExtraArg(name) {
				t.Errorf("the operator sets %s: add it to refusals, or to extraFlags if it is only a default", name)
			}
		}
	}
	for _, f := range extraFlags() {
		if why := whyRefused(f.name()); why != "" {
			t.Errorf("%s is refused because %s", f.name(), why)
		}
	}
}

func TestUserVariables(t *testing.T) {
	c := spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Env: []corev1.EnvVar{
		{Name: "GOGC", Value: "50"}, {Name: "NO_PROXY", Value: "example"}, {Name: "ETCD_UNSAFE_NO_FSYNC", Value: "true"},
		{Name: envInitialClusterState, Value: "new"},
	}}))
	own := []corev1.EnvVar{{Name: "GOGC", Value: "200"}, {Name: "NO_PROXY", Value: "*"}}
	want := []corev1.EnvVar{{Name: "NO_PROXY", Value: "*"}, {Name: "GOGC", Value: "50"}}
	if diff := cmp.Diff(want, withUserVariables(own, c)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if problems := Validate(c, "3.6.16"); len(problems) != 2 || !strings.Contains(problems[0], "spec.etcd.extraArgs") {
		t.Errorf("got %q, want the flag and the operator's variable to be refused", problems)
	}
}
