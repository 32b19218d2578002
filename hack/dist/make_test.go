package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func runMake(t *testing.T, args ...string) (string, error) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "make", args...)
	command.Dir, command.Env = top, append(os.Environ(), "MAKEFLAGS=")
	output, err := command.CombinedOutput()
	return string(output), err
}

// It is a dry run, which contacts no registry.
func TestMakePublish_ChartRepository(t *testing.T) {
	for variables, charts := range map[string]string{
		"REGISTRY=registry.invalid/team":                           "registry.invalid/team/charts",
		"REGISTRY=registry.invalid/team CHARTS=registry.invalid/a": "registry.invalid/a",
		"REGISTRY=docker.io/team":                                  "docker.io/team",
	} {
		output, err := runMake(t, strings.Fields("--dry-run publish VERSION=v0.2.0 "+variables)...)
		if err != nil {
			t.Fatalf("%s: %v\n%s", variables, err, output)
		}
		beforeBuild, _, _ := strings.Cut(output, "GOOS=linux")
		if !strings.Contains(beforeBuild, "/quorate "+charts+"/quorate "+charts+"/etcd-cluster\n") {
			t.Errorf("%s: %s is not checked before the build:\n%s", variables, charts, output)
		}
		if !strings.Contains(output, "--charts "+charts+" ") || !strings.Contains(output, "oci://"+charts+"/quorate ") {
			t.Errorf("%s: the chart does not go to %s:\n%s", variables, charts, output)
		}
	}
}

// The make of macOS, 3.81, always runs the shell with only -c.
func TestMake_FailedCommandStopsRecipeWithoutShellFlags(t *testing.T) {
	extra := filepath.Join(t.TempDir(), "extra.mk")
	write(t, extra, "failing:\n\t@echo started; false | true; echo continued\n")
	output, err := runMake(t, "--file=Makefile", "--file="+extra, ".SHELLFLAGS=-c", "failing")
	if err == nil || !strings.Contains(output, "started") || strings.Contains(output, "continued") {
		t.Errorf("got error %v, want the recipe to stop at the failed pipeline:\n%s", err, output)
	}
}
