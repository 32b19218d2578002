package report

import "testing"

func TestSpace_IsLow(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		Space
		low bool
	}{
		"only the next copy fits":           {Space{Free: 150, Copy: 100, Used: 100}, true},
		"two more copies fit":               {Space{Free: 200, Copy: 100, Used: 100}, false},
		"the log outgrows the volume":       {Space{Free: 200, Copy: 1, Used: 1000}, true},
		"a small archive on a crowded disk": {Space{Free: 200, Copy: 1, Used: 30}, false},
	} {
		if got := tt.IsLow(); got != tt.low {
			t.Errorf("%s: it is low: %t", name, got)
		}
	}
}
