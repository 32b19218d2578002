package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

const (
	// firstGeneration marks a password that is derived as up to format 4: from spec.password.rotation, without the
	// EtcdUser's generation.
	firstGeneration = 1
	// searchedGenerations bounds the search for a password that etcd has, but that the Secret NAME-root-user does not
	// record.
	searchedGenerations = 1000
	// noPassword is the recorded rotation value of a user without spec.password.
	noPassword = "none"
)

// password returns the user's password; empty without spec.password. The password is derived from a stored seed and the
// user's UID, so a user's deleted Secret is recreated with the same password. A recreated EtcdUser gets a new password.
func (o observation) password(u *v1alpha1.EtcdUser) string {
	if u.Spec.Password == nil {
		return ""
	}
	return o.derivePassword(u, o.passwordVersion(u))
}

func (o observation) derivePassword(u *v1alpha1.EtcdUser, v jobs.PasswordVersion) string {
	input := fmt.Sprintf("%s#%d/%s", u.UID, v.Generation, v.Rotation)
	if v.Generation <= firstGeneration {
		input = string(u.UID) + "/" + ptr.Deref(u.Spec.Password.Rotation, "")
	}
	mac := hmac.New(sha256.New, []byte(o.record.Seed))
	mac.Write([]byte(input))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// passwordVersion identifies the password that a user should have.
// Invariant: a password that was replaced or removed never returns. Each new one derives from the generation that asked
// for it, and Kubernetes never repeats a generation for a UID.
// Invariant: a password changes only if spec.password or the seed does.
func (o observation) passwordVersion(u *v1alpha1.EtcdUser) jobs.PasswordVersion {
	recorded := o.record.Passwords[u.UID]
	asked := jobs.PasswordVersion{Generation: u.Generation, Rotation: passwordRotationHash(u)}
	asked.OwnUser = passwordOverlap(u) > 0 && recorded.Rotation != "" && recorded.Rotation != noPassword
	if recorded.Generation > asked.Generation { // the cache is behind
		return recorded
	}
	inEtcd := o.store != nil && o.store.Owns(permissions.Name(u))
	if inEtcd && u.Spec.Password != nil {
		if v, found := o.passwordVersionInEtcd(u, recorded); found {
			return v
		}
	}
	switch {
	case recorded.Rotation == asked.Rotation:
		return recorded
	case o.record.Passwords == nil && !inEtcd: // clients may hold it from format 4 or earlier
		return jobs.PasswordVersion{Generation: firstGeneration, Rotation: asked.Rotation}
	default:
		return asked
	}
}

// passwordVersionInEtcd finds the password that etcd has for the current rotation, unless it is older than the recorded
// one, as after a restore of etcd. It is newer if the record comes from format 4 or earlier, or a backup.
func (o observation) passwordVersionInEtcd(
	u *v1alpha1.EtcdUser, recorded jobs.PasswordVersion,
) (jobs.PasswordVersion, bool) {
	v := jobs.PasswordVersion{Generation: max(recorded.Generation, firstGeneration), Rotation: passwordRotationHash(u)}
	has := func() bool {
		password := o.derivePassword(u, v)
		v.OwnUser = o.store.HasPassword(permissions.PasswordUserName(u, v.Generation), password)
		return v.OwnUser || o.store.HasPassword(permissions.Name(u), password)
	}
	if (recorded.Rotation == v.Rotation || recorded.Rotation == "") && has() {
		return v, true
	}
	oldest := max(v.Generation, u.Generation-searchedGenerations)
	for v.Generation = u.Generation; v.Generation > oldest; v.Generation-- {
		if has() {
			return v, true
		}
	}
	return v, false
}

func passwordRotationHash(u *v1alpha1.EtcdUser) string {
	if u.Spec.Password == nil {
		return noPassword
	}
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(ptr.Deref(u.Spec.Password.Rotation, ""))))
}

// passwordVersions returns the version of each user's password, for the Secret NAME-root-user. Anyone can create an
// EtcdUser that names the cluster, so only permitted users are added.
func (o observation) passwordVersions() map[types.UID]jobs.PasswordVersion {
	versions := map[types.UID]jobs.PasswordVersion{}
	for i := range o.users {
		u := &o.users[i]
		_, recorded := o.record.Passwords[u.UID]
		if recorded || (u.Spec.Password != nil && permissions.Permitted(o.cluster, u).HasPermissions()) {
			versions[u.UID] = o.passwordVersion(u)
		}
	}
	return versions
}

// passwordRecorded reports whether the user's password can already be derived from what the Secret NAME-root-user
// stores.
func (o observation) passwordRecorded(u *v1alpha1.EtcdUser) bool {
	return o.record.Passwords == nil || o.record.Passwords[u.UID] == o.passwordVersion(u)
}
