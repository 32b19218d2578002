package main

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// historyFile has a line with the kind and a digest for every schema that a CRD has had.
const historyFile = "hack/crds/revisions.txt"

// stampRevision writes the revision that config/crd/policy/rollback_policy.yaml compares into a CRD. It returns the
// history, with one more line if the schema has changed.
//
// The revision is in the schema's title. An annotation would stay behind when another field manager applies an older
// CRD that lacks it, but the list of versions is always replaced as a whole.
func stampRevision(crd schema, history string) string {
	spec := crd.child("spec")
	kind := fmt.Sprint(spec.child("names")["kind"])
	prefix := "\n" + kind + " "
	digest := sha256.Sum256(fmt.Append(nil, withoutProse(spec["versions"]))) // fmt sorts maps
	line := fmt.Sprintf("%s %x\n", kind, digest[:8])
	if latest := history[strings.LastIndex(history, prefix)+1:]; !strings.HasPrefix(latest, line) {
		history += line
	}
	title := fmt.Sprintf("%s, schema revision %d", kind, strings.Count(history, prefix))
	for _, version := range spec.children("versions") {
		version.child("schema").child("openAPIV3Schema")["title"] = title
	}
	return history
}

// withoutProse returns a copy without the texts for readers, so that rewording them blocks no rollback.
func withoutProse(value any) any {
	switch value := value.(type) {
	case schema:
		return withoutProse(map[string]any(value))
	case map[string]any:
		kept := map[string]any{}
		for key, child := range value {
			if _, isText := child.(string); !isText || key != "description" && key != "message" && key != "title" {
				kept[key] = withoutProse(child)
			}
		}
		return kept
	case []any:
		var kept []any
		for _, item := range value {
			kept = append(kept, withoutProse(item))
		}
		return kept
	case int:
		return float64(value) // as it is decoded
	default:
		return value
	}
}
