//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	"github.com/quorate/quorate/test/verdict"
)

// runAndCheckForCrashes runs the tests and returns their exit code. A panic or crash of the operator is a failure even
// if every test passed, because controller-runtime recovers from a panic and the kubelet restarts a crashed operator.
func runAndCheckForCrashes(m *testing.M) int {
	e, err := environment()
	if err != nil {
		fmt.Println(err)
		return 1
	}
	stop := e.WatchForCrashes(context.Background())
	code := m.Run()
	crashes := stop()
	if len(crashes) == 0 {
		fmt.Println("the operator did not panic or crash")
		return code
	}
	for _, crash := range crashes {
		fmt.Println(verdict.Mark+"the operator panicked or crashed:", crash)
	}
	return 1
}
