package build

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/progress"
)

func TestChooseKubernetes(t *testing.T) {
	yes, no := func(string) bool { return true }, func(string) bool { return false }
	bare, withConda, warm := machine{no, no}, machine{no, yes}, machine{yes, yes}
	const standard = KubernetesVersion
	tests := []struct {
		name             string
		builder          Builder
		machine          machine
		conda, otherwise string
		says             string
	}{
		{"the default matches the libraries", Builder{}, withConda, "", standard, ""},
		{"quick prefers conda-forge", Builder{Quick: true}, withConda, "v1.34.3", standard, ""},
		{"quick without micromamba", Builder{Quick: true}, bare, "", standard, "micromamba is not on the PATH"},
		{"quick chooses the same with a warm cache", Builder{Quick: true}, warm, "v1.34.3", standard, ""},
		{"quick without micromamba uses what is compiled", Builder{Quick: true}, machine{yes, no}, "", standard, "already compiled"},
		{"1.38", Builder{Kubernetes: "1.38"}, withConda, "", "v1.38.0", ""},
		{"source overrides quick", Builder{Quick: true, Source: Compiled}, withConda, "", standard, ""},
		{"official overrides quick", Builder{Quick: true, Source: Official}, withConda, "", standard, ""},
		{"a minor overrides quick", Builder{Quick: true, Kubernetes: Minor(standard)}, withConda, "", standard, ""},
		{"conda never compiles", Builder{Source: Conda}, warm, "v1.34.3", "", ""},
		{"1.34 with micromamba", Builder{Kubernetes: "1.34"}, withConda, "v1.34.3", "v1.34.4", ""},
		{"1.34 without micromamba", Builder{Kubernetes: "1.34"}, bare, "", "v1.34.4", "micromamba"},
		{"1.31", Builder{Kubernetes: "1.31"}, withConda, "v1.31.4", "", ""},
		{"the official 1.31", Builder{Kubernetes: "1.31", Source: Official}, bare, "", "v1.31.4", ""},
		{"1.31 is not compiled", Builder{Kubernetes: "1.31", Source: Compiled}, warm, "", "", "BINARIES=conda"},
		{"the default is not packaged", Builder{Kubernetes: Minor(standard), Source: Conda}, warm, "", "", "BINARIES=source"},
		{"an unknown minor", Builder{Kubernetes: "1.3"}, warm, "", "", "1.31"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			choice, err := test.builder.chooseKubernetes(test.machine)
			if choice.conda != test.conda || choice.otherwise != test.otherwise {
				t.Errorf("got %+v (%v), want %q from conda-forge, otherwise %q", choice, err, test.conda, test.otherwise)
			}
			said := choice.note
			if err != nil {
				said = err.Error()
			}
			if !strings.Contains(said, test.says) {
				t.Errorf("it says %q, want %q", said, test.says)
			}
		})
	}
}

// withMicromamba puts a script on the PATH in place of micromamba. Its fifth argument is the prefix.
func withMicromamba(t *testing.T, script string) (*Builder, *bytes.Buffer) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "micromamba"), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(filepath.ListSeparator)+os.Getenv("PATH"))
	out := &bytes.Buffer{}
	return &Builder{Layout: layout.Layout{Cache: t.TempDir()}, Report: progress.New(out)}, out
}

// installing is a micromamba that installs a shell script as every program.
func installing(program string) string {
	return `mkdir -p "$5/bin" && cd "$5/bin" && for name in ` + strings.Join(kubernetesPrograms(), " ") +
		`; do printf '#!/bin/sh\n%s\n' '` + program + `' >$name; chmod +x $name; done`
}

func finishKubernetes(t *testing.T, builder *Builder) Artifacts {
	t.Helper()
	finish, err := builder.startKubernetes(t.Context(), &background{})
	if err != nil {
		t.Fatal(err)
	}
	var artifacts Artifacts
	if err := finish(&artifacts); err != nil {
		t.Fatal(err)
	}
	return artifacts
}

func TestConda_AnnouncedAndCached(t *testing.T) {
	builder, out := withMicromamba(t, installing("exit 0"))
	builder.Source = Conda
	artifacts := finishKubernetes(t, builder)
	for _, program := range kubernetesPrograms() {
		if _, err := os.Stat(artifacts.Kubernetes(program)); err != nil {
			t.Error(err)
		}
	}
	if !strings.Contains(out.String(), artifacts.KubernetesVersion+" from conda-forge") {
		t.Errorf("it does not say where Kubernetes is from:\n%s", out)
	}
	t.Setenv("PATH", t.TempDir())
	if again := finishKubernetes(t, builder); again.KubernetesDir != artifacts.KubernetesDir {
		t.Errorf("without micromamba it is in %s, want %s", again.KubernetesDir, artifacts.KubernetesDir)
	}
}

func TestConda_FallsBackToCompilingUnlessRequested(t *testing.T) {
	for cause, script := range map[string]string{
		"no such package": "echo no such package >&2; exit 1",
		"GLIBC not found": installing("echo GLIBC not found >&2; exit 1"),
	} {
		t.Run(cause, func(t *testing.T) {
			builder, out := withMicromamba(t, script)
			dir, err := builder.installFromConda(t.Context(), kubernetesChoice{conda: "v1.34.3", otherwise: "v1.34.4"})
			if dir != "" || err != nil || !strings.Contains(out.String(), cause) {
				t.Errorf("got %q and error %v, want neither, and the cause in the output:\n%s", dir, err, out)
			}
			_, err = builder.installFromConda(t.Context(), kubernetesChoice{conda: "v1.34.3"})
			if err == nil || !strings.Contains(err.Error(), cause) {
				t.Errorf("got error %v, want the cause", err)
			}
			if left, err := os.ReadDir(builder.Layout.Cache); err != nil || len(left) != 0 {
				t.Errorf("%v was left (%v)", left, err)
			}
		})
	}
}

func TestKeeping_KubernetesOfRunningCluster(t *testing.T) {
	builder, _ := withMicromamba(t, "exit 1")
	running := Artifacts{KubernetesVersion: "v1.31.4", KubernetesDir: t.TempDir()}
	got := finishKubernetes(t, builder.Keeping(running))
	if got.KubernetesVersion != running.KubernetesVersion || got.KubernetesDir != running.KubernetesDir {
		t.Errorf("got %+v, want %+v", got, running)
	}
}
