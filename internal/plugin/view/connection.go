package view

import (
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Connection is how an application inside Kubernetes connects to a cluster now.
type Connection struct {
	// Address is one URL, or several with commas between them.
	Address string
	// Credentials completes "with", as in "Secret demo-client-tls"; empty if none are needed or known.
	Credentials string
}

// String is the address and the credentials as one phrase.
func (c Connection) String() string {
	if c.Credentials == "" {
		return c.Address
	}
	return c.Address + " with " + c.Credentials
}

// connectionOf returns nil while no address works.
func connectionOf(obj *v1alpha1.EtcdCluster, state State) *Connection {
	if !state.Serves() || len(obj.Status.Endpoints) == 0 {
		return nil
	}
	tls := metadata.PublishesTLS(obj)
	c := &Connection{Address: metadata.ClientServiceURLWith(obj, tls)}
	if tls && metadata.TLSMode(obj) == v1alpha1.TLSSecrets { // the user's certificate need not name the client Service
		c.Address = strings.Join(obj.Status.Endpoints, ",")
	}
	switch secret := ptr.Deref(obj.Status.TLS, v1alpha1.TLSStatus{}).ClientSecret; {
	case permissions.HasAuthentication(obj): // the client Secret then has all permissions, or none
		c.Credentials = "the Secret of an EtcdUser"
	case tls && secret != nil:
		c.Credentials = "Secret " + *secret
	}
	return c
}
