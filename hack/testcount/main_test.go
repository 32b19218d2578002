package main

import (
	"slices"
	"testing"
)

func TestArguments_FirstPackageOnlyInFirstModule(t *testing.T) {
	o, err := parse([]string{"-first", "./slow", "-module", ".", "-module", "other", "--", "-p", "4", "./..."})
	if err != nil {
		t.Fatal(err)
	}
	for module, want := range [][]string{{"-p", "4", "./slow", "./..."}, {"-p", "4", "./..."}} {
		if got := o.arguments(module); !slices.Equal(got, want) {
			t.Errorf("module %d gets %q, want %q", module, got, want)
		}
	}
}
