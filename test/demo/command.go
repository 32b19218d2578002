package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/quorate/quorate/test/framework"
)

// command prints a kubectl command and runs it.
func (d *demo) command(ctx context.Context, args ...string) (string, error) {
	d.say("$ kubectl %s", framework.CommandLine(args))
	return d.kubectl(ctx, args...)
}

// kubectl runs a command in the demo's namespace, and logs and returns its output.
func (d *demo) kubectl(ctx context.Context, args ...string) (string, error) {
	// A plugin's name must come before any flag.
	argv := d.env.Kubectl(slices.Concat(args[:1], []string{"--namespace", namespace}, args[1:])...)
	out, err := d.env.Run(ctx, argv...)
	fmt.Fprintf(d.log, "$ %s\n%s", framework.CommandLine(argv), out)
	return out, err
}

// asRoot returns a command for the local Kubernetes as the user who started the demo must type it.
func asRoot(command string) string {
	if os.Getenv("SUDO_UID") != "" {
		return "sudo " + command
	}
	return command
}

// suggestions are commands to paste in the checkout.
func (d *demo) suggestions() string {
	kubectl := strings.Join(d.env.Kubectl(), " ")
	lines := []string{`export PATH="$PWD/bin:$PATH"`}
	if d.env.Provider == framework.Local {
		lines, kubectl = nil, asRoot(kubectl)
	}
	return indent(append(lines,
		kubectl+" quorate ui -n "+namespace,
		kubectl+" quorate ctl "+cluster+" -n "+namespace+" -- member list -w table"))
}

// cleanup is a paragraph with the commands that remove what the demo installed, if anything.
func (d *demo) cleanup() string {
	const title = "\nTo clean up:\n"
	if d.env.Provider == framework.Local {
		return title + indent([]string{asRoot("make kube-down")})
	}
	var lines []string
	if d.ownsNamespace {
		lines = append(lines, "kubectl delete namespace "+namespace)
	}
	if _, err := os.Stat(d.env.Root + "/bin/demo.installed"); err == nil { // written by setup.sh
		lines = append(lines, "kubectl annotate -f config/crd/bases helm.sh/resource-policy-",
			"kubectl delete -k config/default   # the operator, its CRDs and ALL EtcdClusters")
	}
	if len(lines) == 0 {
		return ""
	}
	return title + indent(lines)
}

func indent(lines []string) string { return "   " + strings.Join(lines, "\n   ") }
