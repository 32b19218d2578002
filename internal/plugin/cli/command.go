package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

// Exit is an error that only sets the exit code. Any message has already been printed.
type Exit int

func (e Exit) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// Failed is the exit status of a command that could not do its work.
const Failed = 3

// ParentCommand only groups other commands.
func ParentCommand(name, short string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, Short: short}
	cmd.AddCommand(subcommands...)
	return cmd
}
