package main

import (
	"errors"
	"fmt"
	"go/build"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// variant is a set of build constraints.
type variant struct {
	goos string
	tags []string
}

// variants are tried in order. The first is linted. The others are only compiled, for the files that it leaves out.
func variants(tags []string) []variant {
	return []variant{{"linux", tags}, {"linux", nil}, {"darwin", nil}}
}

func (v variant) includes(file string) (bool, error) {
	c := build.Default
	c.GOOS, c.BuildTags, c.CgoEnabled = v.goos, v.tags, false
	return c.MatchFile(filepath.Split(file))
}

// wrapsUpstream reports whether a module only wraps another project's programs. Type-checking it would compile that
// project, which takes minutes, so that is left to the targets that run it.
func wrapsUpstream(module string) bool {
	return slices.ContainsFunc([]string{"cert-manager", "cluster-api", "coredns", "etcd-*", "kubernetes*"},
		func(name string) bool {
			matches, _ := path.Match("hack/tools/"+name, module) // the patterns are valid
			return matches
		})
}

// pass checks some packages of one module.
type pass struct {
	module string
	// variant is an index into variants.
	variant  int
	packages []string
}

// plan returns the passes that together cover all Go files, or an error that names each file that none can cover.
// The files are relative to root.
func plan(root string, files []string, all []variant) ([]pass, error) {
	var passes []pass
	var errs []error
	for _, file := range files {
		module := moduleOf(file, files)
		if path.Ext(file) != ".go" || wrapsUpstream(module) {
			continue
		}
		v, err := firstVariant(filepath.Join(root, file), all)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", file, err))
			continue
		}
		i := slices.IndexFunc(passes, func(p pass) bool { return p.module == module && p.variant == v })
		if i < 0 {
			i, passes = len(passes), append(passes, pass{module: module, variant: v})
		}
		pkg := "./" + path.Dir(strings.TrimPrefix(file, module+"/"))
		if !slices.Contains(passes[i].packages, pkg) {
			passes[i].packages = append(passes[i].packages, pkg)
		}
	}
	return passes, errors.Join(errs...)
}

func firstVariant(file string, all []variant) (int, error) {
	for i, v := range all {
		if included, err := v.includes(file); included || err != nil {
			return i, err
		}
	}
	return 0, errors.New("nothing compiles this file: add its tag to run.build-tags in .golangci.yml, " +
		"or a variant to hack/lint/plan.go")
}

// moduleOf returns the nearest directory above the file that has a go.mod.
func moduleOf(file string, files []string) string {
	dir := path.Dir(file)
	for dir != "." && !slices.Contains(files, dir+"/go.mod") {
		dir = path.Dir(dir)
	}
	return dir
}
