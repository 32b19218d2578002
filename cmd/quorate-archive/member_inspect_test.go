package main

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

func TestInspection_EmptyOnlyAfterSuccessfulListing(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		habits storetest.Habits
		empty  bool
	}{
		"the folder is empty":          {empty: true},
		"the credentials are wrong":    {habits: storetest.Habits{Keys: []string{"other"}}},
		"the folder may not be listed": {habits: storetest.Habits{AllowedPrefix: "other/"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			to := storetest.NewS3(t, tt.habits).Destination()
			at := place{driver.Place{Destination: v1alpha1.ArchiveDestination{S3: &to}, Folder: "shop/demo", Credentials: storetest.S3Secret(t, "test")}}
			r := (&inspection{work: t.TempDir()}).report(t.Context(), at)
			if r.Empty != tt.empty || (r.Unknown == "") != tt.empty || r.Problem != "" {
				t.Errorf("the report is %+v", r)
			}
		})
	}
}
