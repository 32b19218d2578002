package steps

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// Ensures that decide which Pods get clients.
type (
	// LabelForClients sets the label by which Services select while a member is avoided.
	LabelForClients struct {
		Member  string
		PodUID  types.UID
		Clients state.Clients
	}
	// Withdraw takes a Pod whose etcd is about to be stopped out of the Services for clients.
	Withdraw struct {
		Member string
		PodUID types.UID
		// OwnServiceOnly leaves it in the Services that it shares with other members.
		OwnServiceOnly bool
		// ForRemoval means that its etcd keeps running and voting until the member is removed.
		ForRemoval bool
	}
	// ReopenServices changes only the selectors of existing Services, so that they leave out no other slots than these.
	ReopenServices struct{ Avoid []int }
	// Readmit records on a volume that its member no longer waits for a defragmentation. Backoff has no target.
	Readmit struct {
		Volume  string
		Backoff state.Backoff
	}
)

func (s LabelForClients) String() string { return "label " + s.Member + " for the Services" }
func (s Withdraw) String() string        { return "take " + s.Member + " out of the Services" }
func (s Readmit) String() string         { return "record the end of a defragmentation on " + s.Volume }
func (ReopenServices) String() string    { return "return members to the Services" }

func (ReopenServices) live() bool  { return false }
func (LabelForClients) live() bool { return false }
func (Withdraw) live() bool        { return false }
func (Readmit) live() bool         { return false }
