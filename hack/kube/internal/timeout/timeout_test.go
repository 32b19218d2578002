package timeout

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestSeconds_Scaled(t *testing.T) {
	for scale, want := range map[string]struct {
		duration time.Duration
		setting  int
	}{
		"":     {10 * time.Second, 10},
		"5":    {50 * time.Second, 50},
		"1.25": {12500 * time.Millisecond, 13},
		".5":   {5 * time.Second, 10},
	} {
		t.Setenv(Variable, scale)
		if s := Seconds(10); s.Duration() != want.duration || s.Setting() != want.setting {
			t.Errorf("with scale %q, 10 s is %s and the setting %d, want %v", scale, s.Duration(), s.Setting(), want)
		}
	}
}

func TestScale_BadValue(t *testing.T) {
	for _, scale := range []string{"0", "-1", "5x", "2m", "1,5", "NaN", "Inf", "1e2", "101", "0.0001", " "} {
		t.Setenv(Variable, scale)
		if _, err := Scale(); err == nil || !strings.Contains(err.Error(), Variable) {
			t.Errorf("scale %q gives %v, want an error that names the variable", scale, err)
		}
	}
}

func TestSeconds_TimeoutNamesTheVariable(t *testing.T) {
	t.Setenv(Variable, "0.001")
	cause := errors.New("not ready")
	for _, err := range []error{
		Seconds(5).Retry(t.Context(), time.Millisecond, func() error { return cause }),
		Seconds(5).Run(func(limit time.Duration) error { time.Sleep(limit); return cause }),
	} {
		if !errors.Is(err, cause) || !strings.Contains(err.Error(), "5ms") || !strings.Contains(err.Error(), Variable) {
			t.Errorf("got %v, want the cause, the scaled timeout and the variable", err)
		}
	}
	if err := Seconds(1e6).Run(func(time.Duration) error { return cause }); strings.Contains(err.Error(), Variable) {
		t.Errorf("an early failure is reported as a timeout: %v", err)
	}
}
