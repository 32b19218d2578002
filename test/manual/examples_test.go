package manual

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSteps_FilesCommandsAndOutput(t *testing.T) {
	t.Parallel()
	text := "```yaml\n# a.yaml\nkind: A\n```\n```yaml\nspec: fragment\n```\n```sh\ndate\n```\n" +
		"```console\n$ one \\\n  --flag\n$ two\nprinted\n```\n"
	want := []Step{
		{Command: "cat > a.yaml <<'EOF'\n# a.yaml\nkind: A\nEOF"}, {Command: "date\n"}, {Command: "one \\\n  --flag"},
		{Command: "two", Output: "printed\n"},
	}
	if diff := cmp.Diff(want, Steps(text)); diff != "" {
		t.Errorf("steps (-want +got):\n%s", diff)
	}
}

func TestStep_MissingIgnoresOnlyFigures(t *testing.T) {
	t.Parallel()
	const printed = "NAME  READY  SIZE\ndemo-2  True   1.5 MiB\nSaved it in a file\n"
	for shown, want := range map[string][]string{
		"NAME READY SIZE\ndemo-0 True 20 KiB\n...\nSaved it ...\n": nil,
		"demo-0 False 20 KiB\n": {"demo-0 False 20 KiB"},
		"NAME READY\n":          {"NAME READY"},
		"Lost it ...\n":         {"Lost it ..."},
	} {
		if got := (Step{Output: shown}).Missing(printed); !slices.Equal(got, want) {
			t.Errorf("%q: %q are missing, want %q", shown, got, want)
		}
	}
}

func TestGoBlocks_AreExcerptsOfTheExample(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("../../docs/examples/client/main.go")
	if err != nil {
		t.Fatal(err)
	}
	blocks, err := Blocks("go")
	if err != nil || len(blocks) == 0 {
		t.Fatalf("the manual has no Go code: %v", err)
	}
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for _, block := range blocks {
		if !strings.Contains(words(string(source)), words(block.Text)) {
			t.Errorf("%s shows code that the example does not have:\n%s", block.Page, block.Text)
		}
	}
}

func TestNamesNamespace(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]bool{
		"kubectl apply -f cluster.yaml":                            false,
		"kubectl get etcdusers --all-namespaces":                   false,
		"head -n 1 keys":                                           false,
		"kubectl wait etcduser/dns -n web":                         true,
		"kubectl config set-context --current --namespace=storage": true,
		"cat > dns.yaml <<'EOF'\n  clusterNamespace: storage\nEOF": true,
	} {
		if got := NamesNamespace([]Step{{Command: command}}); got != want {
			t.Errorf("%s: got %t, want %t", command, got, want)
		}
	}
}
