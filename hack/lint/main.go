// Command lint runs golangci-lint on every module, with the build tags of .golangci.yml, and compiles the files that
// these tags or Linux exclude. It fails if a Go file is covered by neither, and also checks the product's statements.
// `make lint` runs it in the top directory.
//
// The files for other systems are compiled only with -other-systems, and then no other pass runs. They are a few
// stubs, but compiling them compiles every library again.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

const configFile = ".golangci.yml"

func main() {
	otherSystems := flag.Bool("other-systems", false, "only compile the files that Linux excludes")
	flag.Parse()
	if *otherSystems == (flag.NArg() == 1) {
		fmt.Fprintln(os.Stderr, "usage: lint GOLANGCI_LINT, or lint -other-systems")
		os.Exit(2)
	}
	root, err := os.Getwd()
	if err == nil {
		err = run(root, flag.Arg(0), *otherSystems, os.Stdout)
	}
	if err != nil {
		fmt.Println("lint: FAIL:", err)
		os.Exit(1)
	}
}

func run(root, linter string, otherSystems bool, out io.Writer) error {
	tags, errTags := buildTags(root)
	files, errFiles := sourceFiles(root)
	if err := errors.Join(errTags, errFiles); err != nil {
		return err
	}
	all := variants(tags)
	passes, err := plan(root, files, all)
	if err != nil {
		return err
	}
	passes = slices.DeleteFunc(passes, func(p pass) bool { return (all[p.variant].goos != "linux") != otherSystems })
	failed, err := checkStatements(root, files)
	if err != nil {
		return err
	}
	for _, p := range passes {
		name, command := p.command(root, linter, all[p.variant])
		command.Stdout, command.Stderr = out, out
		began, result := time.Now(), "ok"
		if err := command.Run(); err != nil {
			failed, result = append(failed, name), err.Error()
		}
		fmt.Fprintf(out, "%s: %s (%.0f s)\n", name, result, time.Since(began).Seconds())
	}
	if len(failed) > 0 {
		return errors.New(strings.Join(failed, "\n"))
	}
	fmt.Fprintf(out, "lint: PASS: %d checks, with the tags %s\n", len(passes), strings.Join(tags, ", "))
	return nil
}

func (p pass) command(root, linter string, v variant) (name string, command *exec.Cmd) {
	if p.variant == 0 {
		name = "lint module " + p.module
		command = exec.Command(linter, "run", "--config", filepath.Join(root, configFile), "./...")
	} else {
		name = fmt.Sprintf("compile %s in module %s for %s", strings.Join(p.packages, " "), p.module, v.goos)
		// This compiles the packages and their tests without linking them, and prints only errors.
		args := []string{"list", "-export", "-test", "-f={{/* nothing */}}", "-tags=" + strings.Join(v.tags, ",")}
		if v.goos != "linux" {
			// No other build shares these dependencies, so they need not be optimized.
			args = append(args, "-gcflags=all=-N -l -dwarf=false")
		}
		command = exec.Command("go", append(args, p.packages...)...)
	}
	command.Dir, command.Env = filepath.Join(root, p.module), append(os.Environ(), "GOOS="+v.goos)
	return name, command
}

func buildTags(root string) ([]string, error) {
	var config struct {
		Run struct {
			BuildTags []string `json:"build-tags"`
		} `json:"run"`
	}
	content, err := os.ReadFile(filepath.Join(root, configFile))
	if err == nil {
		err = yaml.Unmarshal(content, &config)
	}
	if err != nil {
		return nil, fmt.Errorf("read the build tags: %w", err)
	}
	return config.Run.BuildTags, nil
}

// sourceFiles lists the Go files and go.mod files, without build output and the directories that Go ignores.
func sourceFiles(root string) ([]string, error) {
	var files []string
	err := fs.WalkDir(os.DirFS(root), ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || file == ".":
			return err
		case entry.IsDir() && (file == "bin" || file == "dist" || ignored(entry.Name())):
			return fs.SkipDir
		case entry.Name() == "go.mod" || strings.HasSuffix(file, ".go"):
			files = append(files, file)
		}
		return nil
	})
	return files, err
}

func ignored(dir string) bool { return dir == "testdata" || dir[0] == '.' || dir[0] == '_' }
