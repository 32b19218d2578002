package member

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestAtVersion(t *testing.T) {
	const newFlag = "{name: log-format, value: console}"
	parse := func(spec string) *v1alpha1.EtcdCluster {
		c := &v1alpha1.EtcdCluster{}
		if err := yaml.UnmarshalStrict([]byte(spec), &c.Spec); err != nil {
			t.Fatal(err)
		}
		return c
	}
	for name, tt := range map[string]struct{ proven, spec, want string }{
		"a digest waits": {
			"{image: {digest: 'sha256:a'}}", "{version: 3.6.18, image: {digest: 'sha256:b', pullPolicy: Always}}",
			"{version: 3.5.37, image: {digest: 'sha256:a', pullPolicy: Always}}",
		},
		"a first tag waits": {"{}", "{version: 3.6.18, image: {tag: new}}", "{version: 3.5.37}"},
		"no member has proven a template": {
			"", "{version: 3.6.18, image: {tag: 3.6.18-0, digest: 'sha256:b'}}", "{version: 3.5.37, image: {tag: 3.5.37-0}}",
		},
		"a new flag waits, and other options do not": {
			"{}", "{version: 3.6.18, etcd: {snapshotCount: 77, extraArgs: [" + newFlag + "]}}",
			"{version: 3.5.37, etcd: {snapshotCount: 77}}",
		},
	} {
		template := ""
		if tt.proven != "" {
			template = Template(Applied(parse(tt.proven), "3.5.37"), nil)
		}
		spec := parse(tt.spec)
		if diff := cmp.Diff(parse(tt.want).Spec, AtVersion(spec, "3.5.37", template).Spec); diff != "" {
			t.Errorf("%s (-want, +got):\n%s", name, diff)
		}
		if !cmp.Equal(spec, parse(tt.spec)) {
			t.Errorf("%s: the cached object was changed", name)
		}
	}
}
