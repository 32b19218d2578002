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
		for _, found := range inlineCommand.FindAllStringSubmatch(string(content), -1) {
			commands = append(commands, Block{Page: page, Text: strings.Join(strings.Fields(found[1]), " ")})
		}
	}
	return commands, nil
}
