// Package scope lets a slow test do less in make test than in make test-full, which runs at night.
package scope

import "os"

// Choose returns full if the variable QUORATE_TEST_FULL is set, and otherwise quick.
func Choose[T any](quick, full T) T {
	if os.Getenv("QUORATE_TEST_FULL") != "" {
		return full
	}
	return quick
}

// EtcdMinors are the etcd versions for a test that repeats itself for each: 3.6, or all supported ones.
func EtcdMinors() []string { return Choose([]string{"3.6"}, []string{"3.5", "3.6", "3.7"}) }
