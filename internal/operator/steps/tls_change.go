package steps

type (
	// UpdatePeerURL changes a voter's peer URL in etcd's member list from http to https. It is never changed back.
	UpdatePeerURL struct {
		Name    string
		ID      uint64
		PeerURL string
	}
	// RecordPeerURL records on a volume the peer URL that etcd lists, so that its member can start without a quorum.
	RecordPeerURL struct{ Volume, PeerURL string }
)

func (s UpdatePeerURL) String() string { return "change the peer URL of " + s.Name + " to https" }
func (s RecordPeerURL) String() string { return "record the peer URL on " + s.Volume }

func (UpdatePeerURL) needsRecheckWithoutCache() bool { return true }
func (RecordPeerURL) needsRecheckWithoutCache() bool { return false }
