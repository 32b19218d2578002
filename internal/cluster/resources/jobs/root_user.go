package jobs

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Keys of the Secret NAME-root-user, next to username and password.
const (
	keySeed       = "seed"
	keyManaged    = "managed"
	keyTenantCAs  = "tenant-cas"
	keyFullAccess = "full-access"
	keyWithdrawn  = "withdrawn"
	keyPasswords  = "passwords"
	keyPrevious   = "previous-passwords"
	keyWatches    = "open-watches"
	keyHold       = "default-held"
	// ownUser ends the line of a password that has its own etcd user.
	ownUser = "own-user"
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
	// FullAccess are the EtcdUsers, as NAMESPACE/NAME, that may have a certificate and are permitted everything.
	FullAccess []string
	// Withdrawn are the EtcdUsers that have left that list while members still trust their CAs, oldest first.
	Withdrawn []Withdrawal
	// Passwords identifies the current password of each EtcdUser that has had one, by its UID. It is nil if an earlier
	// release wrote the Secret.
	Passwords map[types.UID]PasswordVersion
	// Previous lists the replaced passwords that are still valid, by the UID of their EtcdUser, oldest first.
	Previous map[types.UID][]PreviousPassword
	// Watches are those that may have outlasted their users' access.
	Watches OpenWatches
	// Hold is how EtcdUsers without a common name keep the default from turning authentication on.
	Hold DefaultHold
}

// DefaultHold records that EtcdUsers without a common name have held the default back. It is stored as JSON.
type DefaultHold struct {
	// ByUsers reports whether such users existed when the record was written.
	ByUsers bool `json:"byUsers,omitempty"`
	// Until is when the hold ends, once the last of them is gone.
	Until time.Time `json:"until,omitzero"`
}

// OpenWatches is the record for the rollouts that end withdrawn users' watches. It is stored as JSON.
type OpenWatches struct {
	// Reads are sorted from the oldest.
	Reads []WithdrawnRead `json:"reads,omitempty"`
	// Started is when the last rollout started.
	Started time.Time `json:"started,omitzero"`
}

// WithdrawnRead is a prefix that an etcd user could once watch. The empty prefix stands for all keys.
type WithdrawnRead struct {
	User   string `json:"user,omitempty"`
	Prefix string `json:"prefix,omitempty"`
	// At is when etcd was found to deny the read, and Containers are the members' that ran then. Both are empty before.
	At         time.Time `json:"at,omitzero"`
	Containers []string  `json:"containers,omitempty"`
	// Due reports whether a rollout has started for these containers.
	Due bool `json:"due,omitempty"`
}

// PreviousPassword is a replaced password that stays valid during an overlap.
type PreviousPassword struct {
	// User is the etcd user that has it.
	User string
	// Replaced is when the Secrets had a newer password; zero until they do.
	Replaced time.Time
}

// PasswordVersion identifies one password of an EtcdUser. It does not reveal the password.
type PasswordVersion struct {
	// Generation is the generation of the EtcdUser that asked for this password.
	Generation int64
	// Rotation is a hash of its spec.password.
	Rotation string
	// OwnUser reports whether it belongs to an additional etcd user, so that it can overlap with the one before.
	OwnUser bool
}

// Withdrawal is an EtcdUser that has lost full access, with the fingerprints of the CAs that may have signed for it.
type Withdrawal struct {
	Name string
	CAs  []string
}

// RootUserName returns the name of the Secret with the root password.
func RootUserName(cluster string) string { return cluster + "-root-user" }

// RootUserSecret returns the Secret with the root password. It is kept as long as the volumes, which hold the users.
func RootUserSecret(c *v1alpha1.EtcdCluster, r RootUser) *corev1.Secret {
	s := certs.NewSecret(c, RootUserName(c.Name), metadata.ComponentRootUser, corev1.SecretTypeOpaque)
	metadata.SetOwner(s, c, metadata.OwnsData(c))
	var withdrawn []string
	for _, w := range r.Withdrawn {
		withdrawn = append(withdrawn, w.Name+" "+strings.Join(w.CAs, " "))
	}
	s.Data = map[string][]byte{
		corev1.BasicAuthUsernameKey: []byte(permissions.Root), corev1.BasicAuthPasswordKey: []byte(r.Password),
		keySeed: []byte(r.Seed), keyManaged: []byte(strconv.FormatBool(r.Managed)),
		keyTenantCAs: []byte(strings.Join(r.TenantCAs, "\n")), keyFullAccess: []byte(strings.Join(r.FullAccess, "\n")),
		keyWithdrawn: []byte(strings.Join(withdrawn, "\n")),
	}
	if r.Passwords != nil {
		s.Data[keyPasswords] = encodePasswords(r.Passwords)
	}
	if len(r.Previous) > 0 {
		s.Data[keyPrevious] = encodePrevious(r.Previous)
	}
	if len(r.Watches.Reads) > 0 || !r.Watches.Started.IsZero() {
		s.Data[keyWatches], _ = json.Marshal(r.Watches) // plain data
	}
	if r.Hold != (DefaultHold{}) {
		s.Data[keyHold], _ = json.Marshal(r.Hold) // plain data
	}
	return s
}

func encodePasswords(passwords map[types.UID]PasswordVersion) []byte {
	lines := []byte{}
	for _, uid := range slices.Sorted(maps.Keys(passwords)) {
		fields := []any{uid, passwords[uid].Generation, passwords[uid].Rotation}
		if passwords[uid].OwnUser {
			fields = append(fields, ownUser)
		}
		lines = fmt.Appendln(lines, fields...)
	}
	return lines
}

func decodePasswords(lines []byte) map[types.UID]PasswordVersion {
	passwords := map[types.UID]PasswordVersion{}
	for line := range strings.Lines(string(lines)) {
		var uid types.UID
		var v PasswordVersion
		if _, err := fmt.Sscan(line, &uid, &v.Generation, &v.Rotation); err == nil {
			v.OwnUser = slices.Contains(strings.Fields(line), ownUser)
			passwords[uid] = v
		}
	}
	return passwords
}

func encodePrevious(previous map[types.UID][]PreviousPassword) (lines []byte) {
	for _, uid := range slices.Sorted(maps.Keys(previous)) {
		for _, p := range previous[uid] {
			lines = fmt.Appendln(lines, uid, p.User, max(0, p.Replaced.Unix()))
		}
	}
	return lines
}

func decodePrevious(lines []byte) map[types.UID][]PreviousPassword {
	previous := map[types.UID][]PreviousPassword{}
	for line := range strings.Lines(string(lines)) {
		var uid types.UID
		var p PreviousPassword
		var seconds int64
		if _, err := fmt.Sscan(line, &uid, &p.User, &seconds); err != nil {
			continue
		}
		if seconds > 0 {
			p.Replaced = time.Unix(seconds, 0)
		}
		previous[uid] = append(previous[uid], p)
	}
	return previous
}

// ReadRootUser decodes the Secret with the root password. Missing values are empty.
func ReadRootUser(s *corev1.Secret) RootUser {
	managed, _ := strconv.ParseBool(string(s.Data[keyManaged]))
	r := RootUser{
		Password: string(s.Data[corev1.BasicAuthPasswordKey]), Seed: string(s.Data[keySeed]),
		Managed: managed, TenantCAs: strings.Fields(string(s.Data[keyTenantCAs])),
		FullAccess: strings.Fields(string(s.Data[keyFullAccess])), Previous: decodePrevious(s.Data[keyPrevious]),
	}
	for line := range strings.Lines(string(s.Data[keyWithdrawn])) {
		if fields := strings.Fields(line); len(fields) > 1 {
			r.Withdrawn = append(r.Withdrawn, Withdrawal{Name: fields[0], CAs: fields[1:]})
		}
	}
	if lines, recorded := s.Data[keyPasswords]; recorded {
		r.Passwords = decodePasswords(lines)
	}
	_ = json.Unmarshal(s.Data[keyWatches], &r.Watches) // a damaged record must not keep access from being withdrawn
	_ = json.Unmarshal(s.Data[keyHold], &r.Hold)       // nor hold the default back for good
	return r
}

// Flags of the programs that restore or salvage a database.
const (
	flagAuthentication          = "--authentication"
	flagClientHasAllPermissions = "--client-has-all-rights="
)

// authenticationFlags set the initial authentication of the new cluster for a restore or a salvage. Authentication that
// could not be disabled yet stays enabled.
func authenticationFlags(c *v1alpha1.EtcdCluster) []string {
	return authenticationFlagsIf(c, permissions.HasAuthentication(c))
}

func authenticationFlagsIf(c *v1alpha1.EtcdCluster, enabled bool) []string {
	if !permissions.WantsAuthentication(c) && !enabled {
		return nil
	}
	return []string{flagAuthentication,
		flagClientHasAllPermissions + strconv.FormatBool(permissions.ClientHasAllPermissions(c))}
}

// InitialAuthentication identifies the authentication that a restored database must start with. It is empty for none.
// It does not rely on the status, which may be behind: no one would disable an authentication that is left over.
func InitialAuthentication(c *state.Cluster) string {
	return authenticationIn(authenticationFlagsIf(c.Object, c.Authentication.Enabled))
}

// authenticationIn identifies the authentication that a command asks for, by the access of the user client.
func authenticationIn(command []string) string {
	switch {
	case !slices.Contains(command, flagAuthentication):
		return ""
	case slices.Contains(command, flagClientHasAllPermissions+"true"):
		return string(v1alpha1.ClientSecretAllRights)
	default:
		return string(v1alpha1.ClientSecretNoRights)
	}
}

// RecordAuthentication records the InitialAuthentication of the database on a new volume.
func RecordAuthentication(pvc *corev1.PersistentVolumeClaim, authentication string) {
	if authentication != "" {
		metadata.SetAnnotation(pvc, metadata.AnnotationAuthentication, authentication)
	}
}
