package backup

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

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
