package releases

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// Minor returns the minor version, such as "3.6" for "3.6.16". A text without a patch number is returned as it is.
func Minor(v string) string {
	major, rest, _ := strings.Cut(v, ".")
	minor, _, hasPatch := strings.Cut(rest, ".")
	if !hasPatch {
		return v
	}
	return v[:len(major)+1+len(minor)]
}

// PreviousMinor is the minor before a version's: "3.5" before "3.6.16"; empty for what is no version.
func PreviousMinor(v string) string {
	parsed, err := version.ParseGeneric(v)
	if err != nil || parsed.Minor() == 0 {
		return ""
	}
	return version.MajorMinor(parsed.Major(), parsed.Minor()-1).String()
}

// NextMinor is the minor after a version's: "3.7" after "3.6.16"; empty for what is no version.
func NextMinor(v string) string {
	parsed, err := version.ParseGeneric(v)
	if err != nil {
		return ""
	}
	return version.MajorMinor(parsed.Major(), parsed.Minor()+1).String()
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
