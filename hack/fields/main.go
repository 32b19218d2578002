// Command fields writes docs/reference/spec.md: every field that a user can set, from the CRD schemas.
package main

import (
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

const (
	definitions = "config/crd/bases/*.yaml"
	page        = "docs/reference/spec.md"
)

// definition is the part of a CustomResourceDefinition that the page needs.
type definition struct {
	Spec struct {
		Names    struct{ Kind string }
		Versions []struct {
			Schema struct {
				OpenAPIV3Schema schema `json:"openAPIV3Schema"`
			}
		}
	}
}

type schema struct {
	Description string
	Type        string
	Enum        []any
	Required    []string
	Properties  map[string]schema
	Items       *schema
	IntOrString bool `json:"x-kubernetes-int-or-string"`
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "fields:", err)
		os.Exit(1)
	}
}

func run() error {
	specs, err := readSpecs()
	if err != nil {
		return err
	}
	if err := os.WriteFile(page, render(specs), 0o644); err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return nil
}

// readSpecs returns the schema of each kind's spec.
func readSpecs() (map[string]schema, error) {
	files, err := filepath.Glob(definitions)
	if err != nil || len(files) == 0 {
		return nil, fmt.Errorf("no CRDs at %s (run this from the repository root): %w", definitions, err)
	}
	specs := map[string]schema{}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read a CRD: %w", err)
		}
		var crd definition
		if err := yaml.Unmarshal(content, &crd); err != nil {
			return nil, fmt.Errorf("decode %s: %w", file, err)
		}
		specs[crd.Spec.Names.Kind] = crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["spec"]
	}
	return specs, nil
}
