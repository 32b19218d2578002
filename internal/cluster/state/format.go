package state

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Count formats a number with its noun, which must have a regular plural.
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// FormatBytes formats bytes for display, rounded down to whole MiB.
func FormatBytes(bytes int64) string {
	const mib = 1 << 20
	if bytes > mib {
		bytes = bytes / mib * mib
	}
	return resource.NewQuantity(bytes, resource.BinarySI).String()
}
