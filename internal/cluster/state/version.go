package state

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
