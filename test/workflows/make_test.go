package workflows

import (
	"regexp"
	"strings"
	"testing"
)

// releasedTargets are those that make help listed at commit da876629.
const releasedTargets = `
bench bench-adopt bench-archive bench-scale bench-users browser build chaos chaos-compare chaos-move chaos-short
chaos-unhealed clean conformance demo deploy dist e2e e2e-argocd e2e-flux e2e-full e2e-kubeadm e2e-permissions
e2e-sources e2e-traefik e2e-vault generate govulncheck help image install kube-build kube-down kube-up lint load
manifests notes publish race readme run sim sim-search site site-serve site-test test test-argocd test-azure test-full
test-grafana undeploy uninstall-crds unit verify`

func TestMake_ReleasedTargetsExist(t *testing.T) {
	rules := runMake(t, "--dry-run", "--print-data-base", "help")
	for target := range strings.FieldsSeq(releasedTargets) {
		if !strings.Contains(rules, "\n"+target+":") {
			t.Errorf("make %s was released, and must keep working", target)
		}
	}
}

func TestMake_HelpIsShort(t *testing.T) {
	if listed := targets(t); len(listed) > 32 {
		t.Errorf("make help lists %d targets: describe variants and rare ones with #- instead of ##", len(listed))
	}
}

func TestMake_HelpShowsRareVariablesOnRequest(t *testing.T) {
	variable := regexp.MustCompile(`(?m)^  [A-Z_]+ `)
	short, all := runMake(t, "help"), runMake(t, "help", "WHAT=all")
	if n := len(variable.FindAllString(short, -1)); n > 12 || !strings.Contains(short, "\n  PROVIDER ") {
		t.Errorf("make help lists %d variables: describe rare ones with #- instead of ##\n%s", n, short)
	}
	for _, name := range []string{"PROVIDER", "BINARIES_MIRROR"} {
		if !strings.Contains(all, "\n  "+name+" ") {
			t.Errorf("make help WHAT=all does not list %s", name)
		}
	}
}

func TestMake_WhatSelectsOnlyTheVariant(t *testing.T) {
	for command, target := range map[string]string{
		"test WHAT=grafana": "test-grafana", "e2e WHAT=permissions": "e2e-permissions", "bench WHAT=users": "bench-users",
	} {
		got, want := runMake(t, strings.Fields("--dry-run "+command)...), runMake(t, "--dry-run", target)
		if got != want {
			t.Errorf("make %s runs:\n%s\nbut make %s runs:\n%s", command, got, target, want)
		}
	}
}
