package reasons

import (
	"errors"
	"slices"
	"testing"
)

func TestOfError_QuotaUse(t *testing.T) {
	t.Parallel()
	const fast = "fast.storageclass.storage.k8s.io/requests.storage"
	for name, tt := range map[string]struct {
		message string
		want    []ResourceUse
	}{
		"two resources": {
			"team, requested: " + fast + "=8Gi,persistentvolumeclaims=1, used: " + fast + "=0,persistentvolumeclaims=3, " +
				"limited: " + fast + "=5G,persistentvolumeclaims=3",
			[]ResourceUse{{fast, 8 << 30, 0, 5e9}, {"persistentvolumeclaims", 1, 3, 3}},
		},
		"an amount that is expensive to parse": {
			"team, requested: requests.storage=8Gi, used: requests.storage=1e999999999, limited: requests.storage=1Gi", nil,
		},
		"a name that must not be pasted": {
			"$(id), requested: requests.storage=8Gi, used: requests.storage=0, limited: requests.storage=1Gi", nil,
		},
	} {
		if got := OfError(errors.New("exceeded quota: " + tt.message)).Quota.Exceeded; !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestStaysOverQuota(t *testing.T) {
	t.Parallel()
	for figures, want := range map[string]bool{
		"requested: pods=1, used: pods=3, limited: pods=3":                                  false,
		"requested: pods=1, used: pods=3, limited: pods=2":                                  true,
		"requested: requests.cpu=100m, used: requests.cpu=950m, limited: requests.cpu=1":    false,
		"requested: requests.cpu=100m, used: requests.cpu=300m, limited: requests.cpu=250m": true,
	} {
		if got := StaysOverQuota(errors.New("exceeded quota: team, " + figures)); got != want {
			t.Errorf("%s: got %t", figures, got)
		}
	}
	if StaysOverQuota(nil) {
		t.Error("a Pod that was accepted is over the quota")
	}
}
