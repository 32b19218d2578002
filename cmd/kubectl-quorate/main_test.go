package main

import (
	"encoding/json"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestRoot_MistypedSubcommandFails(t *testing.T) {
	parents := 0
	for _, parent := range root(streams{}).Commands() {
		if !parent.HasSubCommands() {
			continue
		}
		parents++
		cmd := root(streams{out: io.Discard, err: io.Discard})
		cmd.SetArgs([]string{parent.Name(), "mistyped", "demo"})
		if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), parent.Commands()[0].Name()) {
			t.Errorf("%s mistyped: got %v, want an error that lists its commands", parent.Name(), err)
		}
	}
	if parents == 0 {
		t.Error("no command has subcommands")
	}
}

func TestCreateBackupCommand_PipesJSON(t *testing.T) {
	want := v1alpha1.EtcdBackup{Spec: v1alpha1.EtcdBackupSpec{ArchiveName: "demo"}}
	want.Namespace, want.Name = "shop", "it's $HOME"
	echo, _, _ := strings.Cut(createBackupCommand(&want), " | kubectl ")
	piped, err := exec.CommandContext(t.Context(), "bash", "-c", echo).Output()
	if err != nil {
		t.Fatal(err)
	}
	var got v1alpha1.EtcdBackup
	if err := json.Unmarshal(piped, &got); err != nil || got.Name != want.Name || got.Spec != want.Spec || got.Kind != "EtcdBackup" {
		t.Errorf("kubectl gets %s: %v", piped, err)
	}
}
