package plan_test

import (
	"fmt"
	"os"
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // the property tests allocate much and keep little, so the collector would run constantly
	code := m.Run()
	if *update && code == 0 { // a rule that fails its table must not change the golden files
		if err := writeWordings(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	} else if *update {
		fmt.Fprintln(os.Stderr, "no golden file was written, because a test failed")
	}
	os.Exit(code)
}
