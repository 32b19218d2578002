package plan_test

import (
	"os"
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // the property tests allocate much and keep little, so the collector would run constantly
	os.Exit(m.Run())
}
