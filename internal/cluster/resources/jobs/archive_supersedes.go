package jobs

import (
	"strings"
	"unicode"

	"github.com/quorate/quorate/api/v1alpha1"
)

// AnnotationSupersedes on an EtcdArchive lists, separated by commas, the other lineages in its folder that a restore of
// the newest state should ignore.
const AnnotationSupersedes = "quorate.dev/supersedes"

// Superseded returns the lineages in that annotation.
func Superseded(a *v1alpha1.EtcdArchive) []string {
	return strings.FieldsFunc(a.Annotations[AnnotationSupersedes], func(r rune) bool {
		return r == ',' || unicode.IsSpace(r)
	})
}

// supersedesFlags pass them to the program that records them in the store.
func supersedesFlags(a *v1alpha1.EtcdArchive) []string {
	if lineages := Superseded(a); len(lineages) > 0 {
		return []string{"--supersedes=" + strings.Join(lineages, ",")}
	}
	return nil
}
