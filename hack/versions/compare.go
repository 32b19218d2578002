package main

import (
	"maps"
	"path"
	"slices"
	"strings"

	"golang.org/x/mod/semver"
)

// versions maps a module's libraries to their versions.
type versions map[string]string

// exception lets the modules that match a pattern keep their own versions of the libraries with a prefix.
type exception struct{ modules, prefix string }

var exceptions = []exception{
	// These stand for other releases of etcd and Kubernetes.
	{"hack/tools/etcd-3.5*", ""},
	{"hack/tools/etcd-3.6.*", ""},
	{"hack/tools/etcd-3.6", "go.etcd.io/"},
	{"hack/tools/kubernetes-*", ""},
	// Kustomize needs a kube-openapi that the operator's Kubernetes libraries do not compile with.
	{"hack/tools/kustomize", "k8s.io/kube-openapi"},
	// These need a newer CEL than Kubernetes has, which the API server of the tests must not get from them.
	{"hack/tools/cert-manager", "github.com/google/cel-go"},
	{"test/flux", "github.com/google/cel-go"},
	// These have hundreds of libraries of their own, and compile few of the operator's.
	{"hack/tools/cosign", ""},
	{"hack/tools/lint", ""},
	{"hack/tools/registry", ""},
}

func compared(dir, library string) bool {
	return !slices.ContainsFunc(exceptions, func(e exception) bool {
		matches, _ := path.Match(e.modules, dir) // the patterns are valid
		return matches && strings.HasPrefix(library, e.prefix)
	})
}

// behind returns the upgrades that each module needs, as arguments of go get. Only the libraries of the operator's
// module count: the others are small, and a tool may not compile with another tool's version of them.
func behind(modules map[string]versions) map[string][]string {
	highest := maps.Clone(modules["."])
	for dir, libraries := range modules {
		for library, version := range libraries {
			if highest[library] != "" && compared(dir, library) && semver.Compare(version, highest[library]) > 0 {
				highest[library] = version
			}
		}
	}
	upgrades := map[string][]string{}
	for dir, libraries := range modules {
		for library, version := range libraries {
			if highest[library] != "" && compared(dir, library) && version != highest[library] {
				upgrades[dir] = append(upgrades[dir], library+"@"+highest[library])
			}
		}
		slices.Sort(upgrades[dir])
	}
	return upgrades
}
