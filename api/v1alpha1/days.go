package v1alpha1

import (
	"reflect"
	"regexp"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A duration in a spec may start with days, as in 30d or 1d12h. The CRDs accept that (hack/crds), but neither Go nor
// etcd has such a unit.

// quotedDays finds a JSON string that may be such a duration.
var quotedDays = regexp.MustCompile(`"[0-9]+d`)

// isDuration reports whether a field of the struct owner holds a duration.
func isDuration(owner reflect.Type, field reflect.StructField) bool {
	return field.Type == reflect.TypeFor[*metav1.Duration]() ||
		(owner == reflect.TypeFor[AutoCompaction]() && field.Name == "Retention")
}

// daysAsHours returns a duration in a form that Go parses. Any text without leading days is returned unchanged.
func daysAsHours(text string) string {
	number, rest, found := strings.Cut(text, "d")
	days, err := strconv.ParseUint(number, 10, 32)
	if !found || err != nil {
		return text
	}
	return strconv.FormatUint(days*24, 10) + "h" + rest
}
