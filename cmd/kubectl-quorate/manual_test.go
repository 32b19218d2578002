package main

import (
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/test/manual"
)

// The commands in the docs are parsed, but not run.
func TestManual_PluginCommandsParse(t *testing.T) {
	blocks, err := manual.Commands()
	if err != nil {
		t.Fatal(err)
	}
	tried := 0
	for _, block := range blocks {
		if !strings.Contains(block.Text, "kubectl quorate") {
			continue
		}
		calls, err := block.Kubectl(t.Context())
		if err != nil {
			t.Error(err)
		}
		for _, call := range calls {
			if call[0] != "quorate" {
				continue
			}
			tried++
			cmd, args, err := root(cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}).Find(call[1:])
			if err == nil {
				err = cmd.ParseFlags(args)
			}
			if err == nil {
				err = cmd.ValidateArgs(cmd.Flags().Args())
			}
			if err != nil {
				t.Errorf("%s: kubectl %s: %v", block.Page, strings.Join(call, " "), err)
			}
		}
	}
	if tried == 0 {
		t.Error("the manual has no command of the plugin")
	}
}
