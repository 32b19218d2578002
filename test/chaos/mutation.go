package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/quorate/quorate/test/framework"
)

// mutation replaces a piece of a file, which must occur exactly once.
type mutation struct{ file, old, mutated string }

// writeOverlay writes mutated copies into dir, and returns a file for "go build -overlay". The checkout stays as it is.
func writeOverlay(root, dir string, mutations []mutation) (string, error) {
	replace := map[string]string{}
	for i, m := range mutations {
		original, changed := filepath.Join(root, m.file), filepath.Join(dir, fmt.Sprint(i, ".go"))
		text, err := os.ReadFile(original)
		if err != nil {
			return "", err
		}
		if n := strings.Count(string(text), m.old); n != 1 {
			return "", fmt.Errorf("%s has %q %d times, not once: adapt test/chaos/mutants.go", m.file, m.old, n)
		}
		if err := os.WriteFile(changed, []byte(strings.Replace(string(text), m.old, m.mutated, 1)), 0o600); err != nil {
			return "", err
		}
		replace[original] = changed
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	overlay := filepath.Join(dir, "overlay.json")
	return overlay, os.WriteFile(overlay, text, 0o600)
}

// loadMutant builds an operator with the mutations, and gives its image to the nodes.
func (r *runner) loadMutant(ctx context.Context, image string, mutations []mutation) error {
	dir, err := os.MkdirTemp("", "quorate-mutant")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	overlay, err := writeOverlay(r.env.Root, dir, mutations)
	if err != nil {
		return err
	}
	// Each boot of a node imports what was loaded. An image from the same path replaces the former one.
	program, packed := filepath.Join(dir, "quorate"), "bin/quorate-mutant.tar"
	return r.commands(ctx,
		[]string{"CGO_ENABLED=0", "go", "build", "-overlay", overlay, "-ldflags=-s -w", "-o", dir, ".",
			"./cmd/quorate-archive"},
		r.env.Tool("pack", "--ref", image, "--out", packed, "--entrypoint", "/quorate", "--file", program+"=/quorate",
			"--file", program+"-archive=/quorate-archive"),
		r.env.Tool("load", packed),
	)
}

// switchOperator returns when the leading operator runs this image.
func (r *runner) switchOperator(ctx context.Context, image string) error {
	namespace, deployment := "--namespace="+framework.OperatorNamespace, "deployment/"+framework.OperatorDeployment
	err := r.commands(ctx,
		r.env.Kubectl(namespace, "set", "image", deployment, "manager="+image),
		r.env.Kubectl(namespace, "rollout", "status", deployment, "--timeout=3m"),
	)
	if err == nil {
		_, err = r.env.OperatorPod(ctx)
	}
	return err
}

func (r *runner) commands(ctx context.Context, commands ...[]string) error {
	for _, argv := range commands {
		if _, err := r.env.Run(ctx, argv...); err != nil {
			return err
		}
	}
	return nil
}
