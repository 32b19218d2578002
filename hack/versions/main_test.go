package main

import (
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

func TestBehind(t *testing.T) {
	const operator = "require (\nexample.com/a v1.10.0\ngo.etcd.io/bbolt v1.5.0\n)"
	for name, c := range map[string]struct {
		dir, content string
		want         map[string][]string
	}{
		"the same versions": {"test/chaos", operator, map[string][]string{}},
		"a tool has an older version": {
			"hack/tools/helm", "require example.com/a v1.9.0 // indirect",
			map[string][]string{"hack/tools/helm": {"example.com/a@v1.10.0"}},
		},
		"a tool has a newer version": {
			"hack/kube", "require example.com/a v1.11.0", map[string][]string{".": {"example.com/a@v1.11.0"}},
		},
		"a library that the operator lacks": {"hack/kube", "require example.com/b v1.0.0", map[string][]string{}},
		"a replacement counts instead of the requirement": {
			"hack/tools/kubernetes", "require example.com/a v0.0.0\nreplace example.com/a => example.com/a v1.10.0",
			map[string][]string{},
		},
		"an exception covers only its libraries": {
			"hack/tools/etcd-3.6", "require (\nexample.com/a v1.9.0\ngo.etcd.io/bbolt v1.4.0\n)",
			map[string][]string{"hack/tools/etcd-3.6": {"example.com/a@v1.10.0"}},
		},
		"an excepted module raises no other": {
			"hack/tools/kubernetes-1.38", "require example.com/a v1.11.0", map[string][]string{},
		},
	} {
		t.Run(name, func(t *testing.T) {
			modules, err := readModules(fstest.MapFS{
				"go.mod": {Data: []byte(operator)}, c.dir + "/go.mod": {Data: []byte(c.content)},
			})
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(c.want, behind(modules)); diff != "" {
				t.Errorf("upgrades (-want +got):\n%s", diff)
			}
		})
	}
}

func TestReadModules_RefusesAnotherDirectory(t *testing.T) {
	if _, err := readModules(fstest.MapFS{}); err == nil {
		t.Error("a directory without modules passed")
	}
}
