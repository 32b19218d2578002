package state

import "slices"

// A cluster changes from plain text to TLS in two rounds. First every member gets certificates, with which it serves
// clients and can dial https peers. Then each member's peer URL is changed to https. No phase is stored: the Pods and
// etcd's member list show how far each member is.

// HasCertificates reports whether the Pod's etcd serves clients over TLS, and can dial peers that use it.
func (p Pod) HasCertificates() bool { return p.Trust != "" }

// AllHaveCertificates reports whether the cluster uses TLS and no member's Pod predates that. A member without a Pod
// gets certificates with its next one.
func (c *Cluster) AllHaveCertificates() bool {
	return c.TLS != nil && !slices.ContainsFunc(c.Members, func(m Member) bool {
		return m.Pod != nil && !m.Pod.HasCertificates()
	})
}
