// Command permissions fails if the operator has a permission that no end-to-end test made it use. Its argument is the
// directory in which the runs of make e2e-full have saved what they used.
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/quorate/quorate/test/framework/audit"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: permissions DIRECTORY")
		os.Exit(2)
	}
	usage, err := audit.LoadUsage(os.Args[1], time.Now())
	if err == nil {
		err = check(usage, exemptions())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Printf("the operator needs all its %d permissions: %d tests used %d, and the others have a documented reason\n",
		len(usage.Granted), len(usage.Tests), len(usage.Granted)-len(usage.Unused))
}

func check(usage audit.Usage, exempt map[string]string) error {
	if len(usage.Tests) == 0 {
		return errors.New("no end-to-end results from the last 24 hours: run make e2e-full, or all its parts")
	}
	if missing := usage.MissingTests(); len(missing) > 0 {
		return fmt.Errorf("%d of %d end-to-end tests have no results, such as %s: run the other parts of make e2e-full",
			len(missing), len(usage.AllTests), missing[0])
	}
	var problems []error
	for _, permission := range usage.Unused {
		if exempt[permission] == "" {
			problems = append(problems,
				fmt.Errorf("no test used %q: remove it from the role, or fix or add the test that needs it", permission))
		}
	}
	for _, permission := range slices.Sorted(maps.Keys(exempt)) {
		if !slices.Contains(usage.Granted, permission) {
			problems = append(problems, fmt.Errorf("%q is not granted: remove it from exemptions.go", permission))
		}
	}
	return errors.Join(problems...)
}
