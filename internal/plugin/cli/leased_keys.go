package cli

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
)

// ChooseLeasedKeys asks for the flag --leased-keys.
const ChooseLeasedKeys = "Add --leased-keys drop to restore no key with a lease, so that clients acquire their locks " +
	"again.\nOr stop those clients, and add --leased-keys restore"

// AddLeasedKeysFlag is for commands that go back to earlier data.
func AddLeasedKeysFlag(cmd *cobra.Command, into **v1alpha1.LeasedKeys) {
	const usage = "`policy` for keys with a lease, such as locks: drop or restore"
	cmd.Flags().Func("leased-keys", usage, func(text string) error {
		for _, policy := range []v1alpha1.LeasedKeys{v1alpha1.LeasedKeysDrop, v1alpha1.LeasedKeysRestore} {
			if strings.EqualFold(text, string(policy)) {
				*into = &policy
				return nil
			}
		}
		return errors.New("choose drop or restore")
	})
}
