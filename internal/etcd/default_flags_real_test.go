//go:build integration

package etcd_test

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/etcdtest"
)

// If this fails, member.DefaultVersion must keep manifests with that flag or feature gate on the first default.
func TestDefaultVersion_AcceptsFlagsOfFirstDefault(t *testing.T) {
	help := func(release string, args ...string) string {
		program := filepath.Join(etcdtest.Programs(t, release), "etcd")
		out, _ := exec.CommandContext(t.Context(), program, append(args, "--help")...).CombinedOutput() // the text decides
		return string(out)
	}
	accepts := func(release string, arg v1alpha1.ExtraArg) bool {
		c := &v1alpha1.EtcdCluster{}
		c.Spec.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{arg}}
		if !member.IsExtraArg(arg.Name) && len(member.Validate(c, release)) > 0 {
			return false
		}
		out := help(release, "--"+arg.Name+"="+arg.Value)
		return !strings.Contains(out, "provided but not defined") && !strings.Contains(out, "unrecognized feature gate")
	}
	for pattern, argOf := range map[string]func(string) v1alpha1.ExtraArg{
		`(?m)^\s+--([-a-z0-9]+)`: func(flag string) v1alpha1.ExtraArg { return v1alpha1.ExtraArg{Name: flag, Value: "1"} },
		`(\w+)=true\|false`: func(gate string) v1alpha1.ExtraArg {
			return v1alpha1.ExtraArg{Name: "feature-gates", Value: gate + "=true"}
		},
	} {
		names := regexp.MustCompile(pattern).FindAllStringSubmatch(help(releases.FirstDefault), -1)
		if len(names) == 0 || accepts(releases.Default, argOf("unknown")) {
			t.Fatalf("etcd's output has changed: %d names match %s, or an unknown one is accepted", len(names), pattern)
		}
		for _, name := range names {
			if arg := argOf(name[1]); accepts(releases.FirstDefault, arg) && !accepts(releases.Default, arg) {
				t.Errorf("etcd %s has %s, but %s does not", releases.FirstDefault, name[1], releases.Default)
			}
		}
	}
}
