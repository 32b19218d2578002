// Package manual extracts the commands and manifests from the documentation, so that tests can run them.
package manual

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"github.com/quorate/quorate/docs"
)

// Block is a fenced part of a page.
type Block struct {
	// Page is its path below docs/.
	Page string
	Text string
}

// Blocks are those of a language, such as sh or yaml, in all pages for users.
func Blocks(language string) ([]Block, error) {
	var blocks []Block
	err := fs.WalkDir(docs.Pages, ".", func(page string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := docs.Pages.ReadFile(page)
		if err != nil {
			return fmt.Errorf("read a page: %w", err)
		}
		for _, text := range Fenced(string(content), language) {
			blocks = append(blocks, Block{Page: page, Text: text})
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the manual: %w", err)
	}
	return blocks, nil
}

// Fenced returns the blocks of a language in the text of a page, without the indentation of a list.
func Fenced(page, language string) []string {
	fence := regexp.MustCompile("(?ms)^( *)```" + language + "\n(.*?)^ *```$")
	var blocks []string
	for _, found := range fence.FindAllStringSubmatch(page, -1) {
		indent, text := found[1], found[2]
		blocks = append(blocks, strings.ReplaceAll("\n"+text, "\n"+indent, "\n")[1:])
	}
	return blocks
}

const (
	endOfArgument = "\x1f"
	endOfCall     = "\x1e"
)

// recorder stands for kubectl. It prints something else each time, for loops that wait for a change. Each call is
// written at once, because others can run in the background. Nobody reads what a loop prints into a program that is
// not found: the signal for that must not end the loop before its other calls.
const recorder = `
trap '' PIPE
kubectl() {
	local call
	printf -v call '%s` + endOfArgument + `' "$@"
	printf '%s` + endOfCall + `' "$call" >&3
	echo "$RANDOM"
}
date() { echo 2026-12-31; }
command_not_found_handle() { return 0; }
`

// toFile is where commands write what they print.
var toFile = regexp.MustCompile(`\s>>?\s*[^\s;|&)]+`)

// Kubectl are the arguments of each call of kubectl in a block of commands, as bash makes them. No program is found
// there, and a restricted bash writes no file, whatever the commands say.
func (b Block) Kubectl(ctx context.Context) ([][]string, error) {
	calls, err := os.CreateTemp("", "manual")
	if err != nil {
		return nil, fmt.Errorf("make a file for the calls: %w", err)
	}
	defer os.Remove(calls.Name()) //nolint:errcheck // it is a temporary one
	defer calls.Close()           //nolint:errcheck // it is read by its name
	text := toFile.ReplaceAllString(b.Text, "")
	bash := exec.CommandContext(ctx, "bash", "--restricted", "-c", recorder+text+"\nwait")
	bash.Env, bash.ExtraFiles = []string{"PATH=/nonexistent"}, []*os.File{calls}
	output, _ := bash.CombinedOutput() // the commands fail where they need what kubectl prints
	for _, fault := range []string{"syntax error", "cannot redirect output"} {
		if strings.Contains(string(output), fault) {
			return nil, fmt.Errorf("%s: bash does not take the commands: %s", b.Page, output)
		}
	}
	recorded, err := os.ReadFile(calls.Name())
	if err != nil {
		return nil, fmt.Errorf("read the calls: %w", err)
	}
	var list [][]string
	for call := range strings.SplitSeq(strings.TrimSuffix(string(recorded), endOfCall), endOfCall) {
		if call != "" {
			list = append(list, strings.Split(strings.TrimSuffix(call, endOfArgument), endOfArgument))
		}
	}
	return list, nil
}

// reading are the calls of kubectl, and of etcdctl through it, that change nothing.
var reading = regexp.MustCompile(`^(get|describe|events|wait) |^logs (?:[^-]|-n )|` +
	`^(exec \S+ -- etcdctl|quorate ctl \S+ --) (get|alarm list|endpoint (health|status|hashkv))\b`)

// OnlyReads reports whether all of these calls can be made on any cluster that is well.
func OnlyReads(calls [][]string) bool {
	for _, call := range calls {
		if line := strings.Join(call, " "); !reading.MatchString(line) || strings.Contains(line, "--previous") {
			return false
		}
	}
	return len(calls) > 0
}
