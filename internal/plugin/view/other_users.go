package view

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
)

// UnmanagedUsers are the users of etcd that were made by hand. Names has only the first of them.
type UnmanagedUsers struct {
	Count int32    `json:"count"`
	Names []string `json:"names"`
}

// String is the number and the names.
func (u UnmanagedUsers) String() string {
	text := Clean(fmt.Sprintf("%d made by hand, with unknown permissions: %s", u.Count, strings.Join(u.Names, ", ")))
	if more := int(u.Count) - len(u.Names); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// setOtherUsers adds the users that are no EtcdUsers. Only with authentication does etcd tell them apart.
func (c *Cluster) setOtherUsers(obj *v1alpha1.EtcdCluster) {
	if !c.Authentication {
		return
	}
	users := ptr.Deref(obj.Status.Users, v1alpha1.UsersStatus{})
	if users.UnmanagedCount != nil {
		c.Unmanaged = &UnmanagedUsers{Count: *users.UnmanagedCount, Names: users.Unmanaged}
	}
	c.Client = &User{Name: permissions.Client, Ready: true, Secret: certs.ClientSecretName(obj.Name)}
	if tls := obj.Status.TLS; tls != nil && tls.ClientCertificateExpires != nil {
		c.Client.CertificateEnds = &tls.ClientCertificateExpires.Time
	}
	applied := ptr.Deref(obj.Status.ObservedGeneration, 0) == obj.Generation &&
		meta.IsStatusConditionTrue(obj.Status.Conditions, v1alpha1.ConditionReady)
	all := permissions.ClientHasAllPermissions(obj)
	if (all || applied) && !slices.Contains(users.Unmanaged, permissions.Client) {
		c.Client.Rights = describe(all, nil)
	}
}

// WithdrawnText names the users that still have access that was withdrawn; empty if there are none.
func (c Cluster) WithdrawnText() string {
	if len(c.Users) == 0 || !c.Users[0].Withdrawn { // they come first
		return ""
	}
	text := "user " + c.Users[0].Name + " was withdrawn, but still has access"
	if len(c.Users) > 1 && c.Users[1].Withdrawn {
		text += ", and so do others"
	}
	return text
}
