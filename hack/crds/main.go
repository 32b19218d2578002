// Command crds rewrites the CRDs that controller-gen has just generated, so that every optional field of a spec accepts
// "" or [] and treats it as not set. Helm charts render unset values that way. api/v1alpha1/unset.go does the same for
// the programs that read a spec. It also limits every int32 of a spec to the range of that type, and gives all
// durations and all quantities the same syntax. From the result it writes the values schema of charts/etcd-cluster,
// and raises the revision of each schema that has changed.
package main

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// schema is an OpenAPI schema, or another part of a CRD.
type schema map[string]any

// validations is the key of a schema's CEL rules.
const validations = "x-kubernetes-validations"

// presence matches a CEL test for a field, with the path from self or oldSelf.
var presence = regexp.MustCompile(`has\(((?:self|oldSelf)((?:\.\w+)+))\)`)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "crds:", err)
		os.Exit(1)
	}
}

func run(files []string) error {
	recorded, err := os.ReadFile(historyFile)
	if err != nil {
		return fmt.Errorf("read the schema revisions: %w", err)
	}
	specs, history := map[string]schema{}, string(recorded)
	for _, file := range files {
		if err := rewrite(file, specs, &history); err != nil {
			return err
		}
	}
	if err := os.WriteFile(historyFile, []byte(history), 0o644); err != nil {
		return fmt.Errorf("write the schema revisions: %w", err)
	}
	return writeValuesSchema(specs)
}

// rewrite changes a CRD in place. It adds the schema of its spec to specs, and a new revision to history.
func rewrite(file string, specs map[string]schema, history *string) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("read a CRD: %w", err)
	}
	var crd schema
	if err := yaml.Unmarshal(content, &crd); err != nil {
		return fmt.Errorf("decode %s: %w", file, err)
	}
	for _, version := range crd.child("spec").children("versions") {
		spec := version.child("schema").child("openAPIV3Schema").field("spec")
		addForms(spec)
		allowEmpty(spec)
		boundIntegers(spec)
		specs[fmt.Sprint(crd.child("spec").child("names")["kind"])] = spec
	}
	*history = stampRevision(crd, *history)
	if content, err = yaml.Marshal(crd); err != nil {
		return fmt.Errorf("encode %s: %w", file, err)
	}
	if err := os.WriteFile(file, append([]byte("---\n"), content...), 0o644); err != nil {
		return fmt.Errorf("write a CRD: %w", err)
	}
	return nil
}

// allowEmpty relaxes all optional fields below s, and makes the rules that test for them ignore empty values.
func allowEmpty(s schema) {
	for _, validation := range s.children(validations) {
		validation["rule"] = presence.ReplaceAllStringFunc(fmt.Sprint(validation["rule"]), s.hasValue)
	}
	for name := range s.child("properties") {
		allowEmpty(s.field(name))
		if s.optional(name) {
			s.field(name).relax()
		}
	}
	if items := s.child("items"); items != nil {
		allowEmpty(items)
	}
}

// boundIntegers gives every int32 below s explicit limits. Older API servers, such as 1.31, do not enforce the format,
// and would store a number that the operator cannot decode.
func boundIntegers(s schema) {
	if s["format"] == "int32" {
		for key, limit := range map[string]int{"minimum": math.MinInt32, "maximum": math.MaxInt32} {
			if s[key] == nil {
				s[key] = limit
			}
		}
	}
	for name := range s.child("properties") {
		boundIntegers(s.field(name))
	}
	if items := s.child("items"); items != nil {
		boundIntegers(items)
	}
}

// hasValue turns has(self.a.b) into an expression that is also false if the field is empty.
func (s schema) hasValue(has string) string {
	match := presence.FindStringSubmatch(has)
	field, optional := s, false
	for name := range strings.SplitSeq(match[2][1:], ".") {
		field, optional = field.field(name), field.optional(name)
	}
	switch {
	case optional && field.isText():
		return fmt.Sprintf("(%s && %s != '')", has, match[1])
	case optional && field["type"] == "array":
		return fmt.Sprintf("(%s && size(%s) > 0)", has, match[1])
	default:
		return has
	}
}

// relax makes a field accept its empty value.
func (s schema) relax() {
	delete(s, "minItems")
	if !s.isText() {
		return
	}
	delete(s, "minLength")
	if values, is := s["enum"].([]any); is {
		s["enum"] = append(values, "")
	}
	if pattern, is := s["pattern"].(string); is {
		s["pattern"] = "^$|" + pattern
	}
	for _, validation := range s.children(validations) {
		rule := fmt.Sprint(validation["rule"])
		if !strings.HasPrefix(rule, "self == '' ||") && !strings.Contains(rule, "oldSelf") {
			validation["rule"] = "self == '' || (" + rule + ")"
		}
	}
}

// isText reports whether the field is a string or a quantity.
func (s schema) isText() bool {
	_, quantity := s["x-kubernetes-int-or-string"]
	return s["type"] == "string" || quantity
}

func (s schema) optional(name string) bool {
	required, _ := s["required"].([]any)
	return !slices.Contains(required, any(name))
}

func (s schema) field(name string) schema { return s.child("properties").child(name) }

func (s schema) child(key string) schema {
	child, _ := s[key].(map[string]any)
	return child
}

func (s schema) children(key string) []schema {
	list, _ := s[key].([]any)
	children := make([]schema, len(list))
	for i, item := range list {
		children[i], _ = item.(map[string]any)
	}
	return children
}
