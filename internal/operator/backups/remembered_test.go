package backups

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The reasons are spelled out, because an earlier release may have written the status.
func TestRememberedBy_StoredReasons(t *testing.T) {
	t.Parallel()
	for reason, want := range map[string]struct {
		keyMissing    bool
		otherLineages []string
	}{
		"KeyMissing":       {keyMissing: true},
		"StartedEmpty":     {otherLineages: []string{"StartedEmpty"}},
		"SeveralHistories": {otherLineages: []string{"SeveralHistories"}},
		"NoProgress":       {},
	} {
		a := &v1alpha1.EtcdArchive{}
		a.Status.Waits = []v1alpha1.Wait{{Reason: "Unrelated"}, {Reason: reason, Subject: new("beef")}}
		got := RememberedBy(a)
		var otherLineages []string
		for _, p := range got.OtherLineages {
			otherLineages = append(otherLineages, p.Cause.Reason)
			if !p.MayBeAbout("beef") || p.MayBeAbout("cafe") {
				t.Errorf("%s has lost its cluster ID: %+v", reason, p)
			}
		}
		if got.KeyMissing != want.keyMissing || !slices.Equal(otherLineages, want.otherLineages) {
			t.Errorf("%s is remembered as %+v, want %+v", reason, got, want)
		}
	}
}
