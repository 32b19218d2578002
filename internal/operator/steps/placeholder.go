package steps

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// CreatePlaceholder creates the Pod that asks for a node. The step is harmless, and runs alongside others (as an
// ensure).
type CreatePlaceholder struct {
	Request state.PlaceholderRequest
	// Replaces is the member's current placeholder, which is deleted first; empty if there is none.
	Replaces types.UID
}

func (s CreatePlaceholder) String() string { return "create the placeholder of " + s.Request.Member }

func (CreatePlaceholder) needsRecheckWithoutCache() bool { return false }
