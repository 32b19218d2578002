package store_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
)

func TestWithin_SkipSeesRelativeNames(t *testing.T) {
	t.Parallel()
	whole, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	part := store.Within(whole, "shop/demo")
	for _, name := range []string{"log/1", "log/2", "log/3", "log/4"} {
		if err := part.Create(t.Context(), name, strings.NewReader("")); err != nil {
			t.Fatal(err)
		}
	}
	objects, err := part.List(t.Context(), "log/", func(name string) string {
		if name == "log/2" || name == "log/3" {
			return "log/4"
		}
		return ""
	})
	if want := []store.Object{{Name: "log/1"}, {Name: "log/4"}}; err != nil || !slices.Equal(objects, want) {
		t.Errorf("the listing is %v (%v), want %v", objects, err, want)
	}
}
