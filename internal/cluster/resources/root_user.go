package resources

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/rights"
)

// Keys of the Secret NAME-root-user, next to username and password.
const (
	keySeed      = "seed"
	keyManaged   = "managed"
	keyTenantCAs = "tenant-cas"
)

// RootUser is the content of the Secret NAME-root-user: the root password and the operator's persistent authentication
// state.
type RootUser struct {
	Password string
	// Seed is the key from which the passwords of EtcdUsers are derived.
	Seed string
	// Managed is set from before the operator creates its first etcd user until its last one is deleted.
	Managed bool
	// TenantCAs are the fingerprints of the CAs that may have signed for a user with limited permissions, oldest first.
	TenantCAs []string
}

// RootUserName returns the name of the Secret with the root password.
func RootUserName(cluster string) string { return cluster + "-root-user" }

// RootUserSecret returns the Secret with the root password. It is kept as long as the volumes, which hold the users.
func RootUserSecret(c *v1alpha1.EtcdCluster, r RootUser) *corev1.Secret {
	s := secret(c, RootUserName(c.Name), ComponentRootUser, corev1.SecretTypeOpaque)
	SetOwner(s, c, OwnsData(c))
	s.Data = map[string][]byte{
		corev1.BasicAuthUsernameKey: []byte(rights.Root), corev1.BasicAuthPasswordKey: []byte(r.Password),
		keySeed: []byte(r.Seed), keyManaged: []byte(strconv.FormatBool(r.Managed)),
		keyTenantCAs: []byte(strings.Join(r.TenantCAs, "\n")),
	}
	return s
}

// ReadRootUser decodes the Secret with the root password. Missing values are empty.
func ReadRootUser(s *corev1.Secret) RootUser {
	managed, _ := strconv.ParseBool(string(s.Data[keyManaged]))
	return RootUser{
		Password: string(s.Data[corev1.BasicAuthPasswordKey]), Seed: string(s.Data[keySeed]),
		Managed: managed, TenantCAs: strings.Fields(string(s.Data[keyTenantCAs])),
	}
}

// HasGateway reports whether the spec enables the JSON gateway.
func HasGateway(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Etcd != nil && slices.ContainsFunc(c.Spec.Etcd.ExtraArgs, func(arg v1alpha1.ExtraArg) bool {
		on, _ := strconv.ParseBool(arg.Value)
		return arg.Name == flagGateway && on
	})
}

// authenticationFlags set the initial authentication of the new cluster for a restore or a salvage. Authentication that
// could not be disabled yet stays enabled.
func authenticationFlags(c *v1alpha1.EtcdCluster) []string {
	if !rights.WantsAuthentication(c) && !rights.HasAuthentication(c) {
		return nil
	}
	return []string{"--authentication", "--client-has-all-rights=" + strconv.FormatBool(rights.ClientHasAllRights(c))}
}
