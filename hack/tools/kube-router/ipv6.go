package main

import "github.com/cloudnativelabs/kube-router/v2/pkg/utils"

// ipv6Sets creates IPv6 sets under their plain names. The IPv6 handler of kube-router 2.1.0 adds a prefix that the
// rules lack (pkg/utils/ipset.go, IPSet.Name), so with that handler no policy takes effect.
type ipv6Sets struct{ *utils.IPSet }

func (s ipv6Sets) RefreshSet(name string, entries [][]string, kind string) {
	isNew := s.Get(name) == nil
	s.IPSet.RefreshSet(name, entries, kind)
	if set := s.Get(name); isNew {
		set.Options = append(set.Options, "family", "inet6")
	}
}
