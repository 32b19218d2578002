// Command versions checks that the repository's modules agree on the versions of the operator's libraries. Go compiles
// a library again for every version of it or of anything that it imports, so one difference can cost minutes. With
// -fix, it raises each library to the highest version that a module has. It runs in the top directory.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"

	"golang.org/x/mod/modfile"
)

func main() {
	fix := flag.Bool("fix", false, "raise the versions that are behind")
	flag.Parse()
	if err := run(*fix); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// rounds limits the repetitions of a fix. Raising one library can raise another above the version of other modules.
const rounds = 5

func run(fix bool) error {
	for round := 0; ; round++ {
		modules, err := readModules(os.DirFS("."))
		if err != nil {
			return err
		}
		upgrades := behind(modules)
		if len(upgrades) == 0 {
			return nil
		}
		if !fix || round == rounds {
			return report(upgrades)
		}
		for _, dir := range slices.Sorted(maps.Keys(upgrades)) {
			if err := raise(dir, upgrades[dir]); err != nil {
				return err
			}
		}
	}
}

func report(upgrades map[string][]string) error {
	var errs []error
	for _, dir := range slices.Sorted(maps.Keys(upgrades)) {
		errs = append(errs, fmt.Errorf("%s is behind other modules, which have %v", path.Join(dir, "go.mod"), upgrades[dir]))
	}
	return fmt.Errorf("%w\nraise them with go run ./hack/versions -fix, or add an exception to hack/versions/compare.go",
		errors.Join(errs...))
}

func raise(dir string, libraries []string) error {
	for _, args := range [][]string{append([]string{"get"}, libraries...), {"mod", "tidy"}} {
		command := exec.Command("go", args...)
		command.Dir, command.Stderr = dir, os.Stderr
		if err := command.Run(); err != nil {
			return fmt.Errorf("go %s in %s: %w", args[0], dir, err)
		}
	}
	return nil
}

// readModules returns the versions that each module builds with, by its directory.
func readModules(top fs.FS) (map[string]versions, error) {
	modules := map[string]versions{}
	for _, pattern := range []string{"go.mod", "hack/*/go.mod", "hack/tools/*/go.mod", "test/*/go.mod"} {
		files, _ := fs.Glob(top, pattern) // the patterns are valid
		for _, file := range files {
			content, err := fs.ReadFile(top, file)
			if err != nil {
				return nil, err
			}
			parsed, err := modfile.Parse(file, content, nil)
			if err != nil {
				return nil, err
			}
			modules[path.Dir(file)] = versionsOf(parsed)
		}
	}
	if modules["."] == nil {
		return nil, errors.New("there is no go.mod here: run this in the repository's top directory")
	}
	return modules, nil
}

func versionsOf(file *modfile.File) versions {
	found := versions{}
	for _, required := range file.Require {
		found[required.Mod.Path] = required.Mod.Version
	}
	for _, replaced := range file.Replace {
		if _, required := found[replaced.Old.Path]; required {
			found[replaced.Old.Path] = replaced.New.Version
		}
	}
	maps.DeleteFunc(found, func(_, version string) bool { return version == "" }) // replaced by a directory
	return found
}
