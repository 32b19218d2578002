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
		// OwnServiceOnly leaves the Pod in the Services that it shares with other members.
		OwnServiceOnly bool
		// ForRemoval means that the Pod's etcd keeps running and voting until the member is removed.
		ForRemoval bool
	}
	// ReopenServices changes only the selectors of existing Services, so that every member gets clients again, except
	// those in the slots of Avoid.
	ReopenServices struct{ Avoid []int }
	// Readmit records on a PVC that its member's defragmentation is over, so that the member gets clients again. The
	// Backoff is stored without a target.
	Readmit struct {
		Volume  string
		Backoff state.Backoff
	}
)

func (s LabelForClients) String() string { return "label " + s.Member + " for the Services" }
func (s Withdraw) String() string        { return "take " + s.Member + " out of the Services" }
func (s Readmit) String() string         { return "record the end of a defragmentation on " + s.Volume }
func (ReopenServices) String() string    { return "return members to the Services" }

func (ReopenServices) needsLiveConfirmation() bool  { return false }
func (LabelForClients) needsLiveConfirmation() bool { return false }
func (Withdraw) needsLiveConfirmation() bool        { return false }
func (Readmit) needsLiveConfirmation() bool         { return false }
