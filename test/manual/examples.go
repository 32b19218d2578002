package manual

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/docs"
)

// Step is a command that a reader pastes, and the output that the page shows for it.
type Step struct {
	Command, Output string
	// Diff is an edit of the reader's cluster.yaml, in place of a command.
	Diff string
}

var (
	fenced    = regexp.MustCompile("(?ms)^( *)```(\\w*)\n(.*?)^ *```$")
	fileName  = regexp.MustCompile(`^# ([\w-]+\.yaml)\n`)
	prompt    = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)\n`)
	subtitle  = regexp.MustCompile(`(?m)^##+ `)
	changing  = regexp.MustCompile(`\S*\d\S*(?: (?:[KMG]i)?B(?:/s)?\b| (?:ms|s|min|h|d)\b)?`)
	namespace = regexp.MustCompile(`kubectl.* (?:-n |--namespace\b)|\bclusterNamespace:`)
	separator = regexp.MustCompile(`[ \t]+`)
)

// Section returns the text below a heading of a page, up to the next heading. Without a heading, it is the top.
func Section(page, heading string) (string, error) {
	content, err := docs.Pages.ReadFile(page)
	if err != nil {
		return "", fmt.Errorf("read a page: %w", err)
	}
	for i, section := range subtitle.Split(string(content), -1) {
		if i == 0 && heading == "" || strings.HasPrefix(section, heading+"\n") {
			return section, nil
		}
	}
	return "", fmt.Errorf("%s has no heading %q", page, heading)
}

// Steps returns what a reader does with a text: save each manifest that begins with its file name as a comment,
// make the edits of diff blocks, and paste the sh and console blocks. Blocks may be indented in a list.
func Steps(text string) []Step {
	var steps []Step
	for _, block := range fenced.FindAllStringSubmatch(text, -1) {
		indent, language := block[1], block[2]
		content := strings.ReplaceAll("\n"+block[3], "\n"+indent, "\n")[1:]
		switch name := fileName.FindStringSubmatch(content); {
		case language == "yaml" && name != nil:
			steps = append(steps, Step{Command: "cat > " + name[1] + " <<'EOF'\n" + content + "EOF"})
		case language == "diff":
			steps = append(steps, Step{Diff: content})
		case language == "sh":
			steps = append(steps, Step{Command: content})
		case language == "console":
			steps = append(steps, consoleSteps(content)...)
		}
	}
	return steps
}

func consoleSteps(block string) []Step {
	var steps []Step
	outputs := prompt.Split(block, -1)
	for i, command := range prompt.FindAllStringSubmatch(block, -1) {
		steps = append(steps, Step{Command: command[1], Output: outputs[i+1]})
	}
	return steps
}

// ContextSwitches returns the steps that change the namespace of kubectl's context.
func ContextSwitches(steps []Step) []Step {
	return slices.DeleteFunc(slices.Clone(steps), func(s Step) bool {
		return !strings.HasPrefix(s.Command, "kubectl config set-context ")
	})
}

// NamesNamespace reports whether any step names a namespace, instead of relying on kubectl's context.
func NamesNamespace(steps []Step) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return namespace.MatchString(s.Command) })
}

// Commands returns the sh blocks of all pages, and the commands of their console blocks.
func Commands() ([]Block, error) {
	blocks, err := Blocks("sh")
	if err != nil {
		return nil, err
	}
	consoles, err := Blocks("console")
	for _, console := range consoles {
		for _, step := range consoleSteps(console.Text) {
			blocks = append(blocks, Block{Page: console.Page, Text: step.Command})
		}
	}
	return blocks, err
}

// Missing returns the lines that the page shows, but the command did not print. Their order, the spacing, and words
// with digits may differ, and "..." stands for the rest of a line.
func (s Step) Missing(printed string) []string {
	var missing []string
	lines := strings.Split(shape(printed), "\n")
	for line := range strings.Lines(s.Output) {
		want, shortened := strings.CutSuffix(strings.TrimSpace(shape(line)), "...")
		matches := func(got string) bool {
			got = strings.TrimSpace(got)
			return got == want || shortened && strings.HasPrefix(got, strings.TrimSpace(want))
		}
		if want != "" && !slices.ContainsFunc(lines, matches) {
			missing = append(missing, strings.TrimSpace(line))
		}
	}
	return missing
}

func shape(text string) string {
	return changing.ReplaceAllString(separator.ReplaceAllString(text, " "), "N")
}
