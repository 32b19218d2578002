package releases

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// Minor returns the minor version, such as "3.6" for "3.6.16".
func Minor(v string) string {
	parts := strings.SplitN(v, ".", 3)
	if len(parts) < 2 {
		return v
	}
	return parts[0] + "." + parts[1]
}

// Older reports whether version a is older than b; both are etcd releases such as "3.6.16".
func Older(a, b string) bool {
	va, errA := version.ParseGeneric(a)
	vb, errB := version.ParseGeneric(b)
	return errA == nil && errB == nil && va.LessThan(vb)
}

// firstSchema is the first minor version that checks which version its data requires. The previous one starts on any
// data, but could not be upgraded afterward.
const firstSchema = "3.6"

// StartsOn reports whether a release, and the next minor after an upgrade, can start on a backup of that minor version.
func StartsOn(version, needed string) bool {
	return !Older(Minor(version), needed) || !Older(firstSchema, needed)
}
