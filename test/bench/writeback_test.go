package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestWithEarlyWriteback_RestoresThresholdAfterFailure(t *testing.T) {
	t.Parallel()
	for setting, former := range map[string]string{writebackRatio: "10\n", writebackBytes: "4096\n"} {
		vm := t.TempDir()
		set := func(name, value string) {
			if err := os.WriteFile(filepath.Join(vm, name), []byte(value), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		expect := func(name, want string) {
			if got, err := os.ReadFile(filepath.Join(vm, name)); err != nil || string(got) != want {
				t.Errorf("%s is %q (%v), want %q", name, got, err, want)
			}
		}
		set(writebackBytes, "0\n")
		set(setting, former)
		failure := errors.New("the operation failed")
		err := withEarlyWriteback(vm, func() error {
			expect(writebackBytes, "16777216")
			set(writebackRatio, "0\n") // as the kernel does
			return failure
		})
		if !errors.Is(err, failure) {
			t.Errorf("the error is %v, want %v", err, failure)
		}
		expect(setting, former)
	}
}
