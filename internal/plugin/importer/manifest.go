package importer

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
)

// commandMark starts a comment that is a command to run before the manifest is applied.
const commandMark = "#   $ "

// commentWidth is where comments are wrapped.
const commentWidth = 110

// manifest renders the cluster with its comments.
func (t *translation) manifest() (string, error) {
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&t.cluster.Spec)
	if err != nil {
		return "", fmt.Errorf("write the manifest: %w", err)
	}
	for key, value := range spec {
		if fields, is := value.(map[string]any); is && len(fields) == 0 && key != "networkPolicy" { // it then denies
			delete(spec, key)
		}
	}
	body, err := yaml.Marshal(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": "EtcdCluster", "spec": spec,
		"metadata": map[string]any{"name": t.cluster.Name, "namespace": t.cluster.Namespace},
	})
	if err != nil {
		return "", fmt.Errorf("write the manifest: %w", err)
	}
	var b strings.Builder
	t.writeHeader(&b)
	t.writeBody(&b, string(body))
	return b.String(), nil
}

func (t *translation) writeHeader(b *strings.Builder) {
	wrap(b, "# ", "# ", fmt.Sprintf("Imported from %s. Applying this only makes a trial copy. To take over, run:",
		t.title()))
	fmt.Fprintf(b, "#   kubectl quorate adopt %s -n %s\n", t.cluster.Name, t.cluster.Namespace)
	if t.command != "" {
		b.WriteString("#\n# Before you apply it, copy the source's credentials into a Secret with the expected keys:\n")
		b.WriteString(commandMark + view.Clean(t.command) + "\n")
	}
	for _, list := range []struct {
		title string
		items []string
	}{{"Check before the takeover", t.warnings}, {"Not translated", t.skipped}} {
		if len(list.items) > 0 {
			b.WriteString("#\n# " + list.title + ":\n")
		}
		for _, item := range list.items {
			wrap(b, "# - ", "#   ", item)
		}
	}
}

var fieldLine = regexp.MustCompile(`^( *)(\w+):`)

// writeBody puts each comment above its field.
func (t *translation) writeBody(b *strings.Builder, body string) {
	var fields []string
	for line := range strings.Lines(body) {
		if m := fieldLine.FindStringSubmatch(line); m != nil && len(m[1])/2 <= len(fields) {
			fields = append(fields[:len(m[1])/2], m[2])
			for _, comment := range t.comments[strings.Join(fields, ".")] {
				wrap(b, m[1]+"# ", m[1]+"# ", comment)
			}
		}
		b.WriteString(line)
	}
}

// wrap writes text as comment lines. A kubectl command stays on one line, so that it can be copied.
func wrap(b *strings.Builder, first, next, text string) {
	text, command, hasCommand := strings.Cut(view.Clean(text), " kubectl ")
	line := first
	for i, word := range strings.Fields(text) {
		if i > 0 && len(line)+len(word) > commentWidth {
			b.WriteString(strings.TrimRight(line, " ") + "\n")
			line = next
		}
		line += word + " "
	}
	b.WriteString(strings.TrimRight(line, " ") + "\n")
	if hasCommand {
		b.WriteString(next + "kubectl " + command + "\n")
	}
}
