package manual

import "testing"

func TestDiff_EditsOnlyWhatItShows(t *testing.T) {
	t.Parallel()
	diff, err := ParseDiff(" kind: B\n spec:\n-  old: 1\n   list:\n+    - a\n+    - c\n   parent:\n+    new: 2\n")
	if err != nil {
		t.Fatal(err)
	}
	got, err := diff.Edit("kind: A\n---\nkind: B\nspec: {old: 1, kept: 3, list: [a, b]}\n")
	const want = "kind: A\n---\nkind: B\nspec:\n  kept: 3\n  list:\n  - a\n  - b\n  - c\n  parent:\n    new: 2\n"
	if err != nil || got != want {
		t.Errorf("got (%v):\n%s\nwant:\n%s", err, got, want)
	}
	if _, err := diff.Edit("kind: A\n"); err == nil {
		t.Error("a manifest without the kind was edited")
	}
	if _, err := ParseDiff("kind: B\n"); err == nil {
		t.Error("a line without a sign was accepted")
	}
}
