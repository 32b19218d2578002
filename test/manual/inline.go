package manual

import (
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/quorate/quorate/docs"
)

var inlineCommand = regexp.MustCompile("`(kubectl\\s[^`]+)`")

// RunbookCommands are the kubectl commands in the sentences and tables of the runbooks, each on one line.
func RunbookCommands() ([]Block, error) {
	pages, err := fs.Glob(docs.Pages, "runbooks/*.md")
	if err != nil {
		return nil, fmt.Errorf("list the runbooks: %w", err)
	}
	var commands []Block
	for _, page := range pages {
		content, err := docs.Pages.ReadFile(page)
		if err != nil {
			return nil, fmt.Errorf("read a page: %w", err)
		}
		for _, command := range inlineCommands(string(content)) {
			commands = append(commands, Block{Page: page, Text: command})
		}
	}
	return commands, nil
}

// CommandsIn returns all commands in the text of a page: in its sentences, and in sh and console blocks.
func CommandsIn(page string) []string {
	commands := append(inlineCommands(page), Fenced(page, "sh")...)
	for _, console := range Fenced(page, "console") {
		for _, step := range consoleSteps(console) {
			commands = append(commands, step.Command)
		}
	}
	return commands
}

func inlineCommands(page string) []string {
	var commands []string
	for _, found := range inlineCommand.FindAllStringSubmatch(page, -1) {
		commands = append(commands, strings.Join(strings.Fields(found[1]), " "))
	}
	return commands
}
