package steps

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
)

// LabelForClients sets the label by which Services select while a member is avoided. It is an ensure.
type LabelForClients struct {
	Member  string
	PodUID  types.UID
	Clients state.Clients
}

func (s LabelForClients) String() string { return "label " + s.Member + " for the Services" }
func (LabelForClients) live() bool       { return false }
