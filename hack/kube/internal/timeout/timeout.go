// Package timeout scales all timeouts with one environment variable, for slow machines.
package timeout

import (
	"context"
	"fmt"
	"math"
	"os"
	"regexp"
	"strconv"
	"time"
)

// Variable names the factor.
const Variable = "TIMEOUT_SCALE"

// decimal is what the Makefile accepts too.
var decimal = regexp.MustCompile(`^[0-9]*\.?[0-9]+$`)

// Scale returns the factor. If it is invalid, Scale returns 1 and an error, which every command checks first.
func Scale() (float64, error) {
	text := os.Getenv(Variable)
	if text == "" {
		return 1, nil
	}
	scale, err := strconv.ParseFloat(text, 64)
	if err != nil || !decimal.MatchString(text) || scale < 0.001 || scale > 100 {
		return 1, fmt.Errorf("%s is %q: set it to a number from 0.001 to 100, such as 5", Variable, text)
	}
	return scale, nil
}

// Seconds is a timeout before scaling.
type Seconds float64

// Duration is the scaled timeout.
func (s Seconds) Duration() time.Duration {
	scale, _ := Scale()
	return time.Duration(math.Round(float64(s) * scale * float64(time.Second)))
}

// Setting is the timeout in whole seconds, for a component's configuration. It is never shortened, because a cluster
// keeps its configuration, and components reject some short values.
func (s Seconds) Setting() int { return int(math.Ceil(max(float64(s), s.Duration().Seconds()))) }

// String is for error messages: it says how to wait longer.
func (s Seconds) String() string {
	return fmt.Sprintf("%s (on a slow machine, raise %s)", s.Duration(), Variable)
}

// Retry calls try until it succeeds. It gives up when an attempt that began after the timeout fails.
func (s Seconds) Retry(ctx context.Context, pause time.Duration, try func() error) error {
	for deadline := time.Now().Add(s.Duration()); ; time.Sleep(pause) {
		expired := time.Now().After(deadline)
		err := try()
		if err == nil || ctx.Err() != nil {
			return err
		}
		if expired {
			return fmt.Errorf("timed out after %s: %w", s, err)
		}
	}
}

// Run calls do with the scaled timeout, which do must enforce, and explains a failure that took that long.
func (s Seconds) Run(do func(time.Duration) error) error {
	start := time.Now()
	err := do(s.Duration())
	if err != nil && time.Since(start) >= s.Duration() {
		return fmt.Errorf("timed out after %s: %w", s, err)
	}
	return err
}
