package access

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// keptCAs is how many CAs of users with limited permissions the Secret NAME-root-user records. Beyond that, the oldest
// are dropped unless they are still in use.
const keptCAs = 64

// namespacedName returns "namespace/name", which identifies an EtcdUser in the cluster's status and in the Secret
// NAME-root-user.
func namespacedName(u *v1alpha1.EtcdUser) string { return u.Namespace + "/" + u.Name }

// etcdName returns the name in etcd for a namespacedName.
func etcdName(namespaced string) string { return strings.Replace(namespaced, "/", ".", 1) }

// canIssueCertificates reports whether the operator can get certificates for EtcdUsers in the cluster's TLS mode.
func canIssueCertificates(c *v1alpha1.EtcdCluster) bool {
	mode := metadata.TLSMode(c)
	return mode == v1alpha1.TLSManaged || mode == v1alpha1.TLSCertManager
}

// rootSecretWithFullAccessUsers returns the content of the Secret NAME-root-user, updated with the users that have full
// access now, and those that have lost it (withdrawn users).
// Invariant: a user is recorded before it gets a certificate, so its withdrawal is noticed even if it is deleted while
// authentication is off or the operator is down. The newest withdrawals are kept: their CAs are trusted longest.
func (o observation) rootSecretWithFullAccessUsers() jobs.RootUser {
	record, full := o.record, map[string]bool{}
	record.FullAccess, record.Withdrawn, record.Passwords = nil, nil, o.passwordVersions()
	record.Previous, record.Hold = o.allPreviousPasswords(), o.holdToRecord()
	for i := range o.users {
		if u := &o.users[i]; canIssueCertificates(o.cluster) && permissions.Permitted(o.cluster, u).All {
			record.FullAccess, full[namespacedName(u)] = append(record.FullAccess, namespacedName(u)), true
		}
	}
	for _, w := range o.record.Withdrawn {
		if !full[w.Name] && (!o.clientCA.Recorded || o.membersTrustAnyCA(w.CAs)) {
			record.Withdrawn = append(record.Withdrawn, w)
		}
	}
	for _, name := range o.record.FullAccess {
		switch {
		case full[name]:
		case o.clientCA.Recorded:
			record.Withdrawn = append(record.Withdrawn, jobs.Withdrawal{Name: name, CAs: o.signingCAIDs()})
		default: // its CAs are unknown for now
			record.FullAccess = append(record.FullAccess, name)
		}
	}
	slices.Sort(record.FullAccess)
	record.Withdrawn = record.Withdrawn[max(0, len(record.Withdrawn)-maxNotices):]
	return record
}

// rootSecretForManagedUsers returns the content of the Secret NAME-root-user for a cluster whose etcd users the
// operator manages. While authentication is enabled, it adds the CAs whose certificates must not get full access: those
// of withdrawn users, and the current ones while there are users with limited permissions (tenants), before any of them
// gets a certificate. It also adds the current ones when it removes a user, and when it finds authentication enabled
// without a record, because it is then unknown who has received certificates.
func (o observation) rootSecretForManagedUsers(users []permissions.User) jobs.RootUser {
	record := o.rootSecretWithFullAccessUsers()
	if o.store.Enabled {
		var cas []string
		for _, w := range record.Withdrawn {
			cas = append(cas, w.CAs...)
		}
		removed := slices.DeleteFunc(o.store.Unwanted(users), permissions.IsPasswordUser)
		if !record.Managed || len(o.restrictedUserNames(users)) > 0 || len(removed) > 0 {
			cas = append(cas, o.signingCAIDs()...)
		}
		record.TenantCAs = slices.Clone(record.TenantCAs)
		for _, ca := range cas {
			if !slices.Contains(record.TenantCAs, ca) {
				record.TenantCAs = append(record.TenantCAs, ca)
			}
		}
		record.TenantCAs = dropOldestUnusedCAs(record.TenantCAs, slices.Concat(cas, o.signingCAIDs(), o.trusted))
	}
	record.Managed = true
	return record
}

// recordShowsAuthentication reports whether the Secret NAME-root-user proves that authentication was never disabled:
// the client CA has signed for tenants. Both outlive the EtcdCluster, and with it the status.
// Invariant: a restore into a re-created cluster does not give former tenants full access.
func (o observation) recordShowsAuthentication() bool {
	return o.record.Managed && metadata.PublishesTLS(o.cluster) && !o.plainMember &&
		haveCommonElement(o.record.TenantCAs, o.signingCAIDs())
}

func dropOldestUnusedCAs(recorded, inUse []string) []string {
	oldest := slices.Clone(recorded[:max(0, len(recorded)-keptCAs)])
	return slices.DeleteFunc(recorded, func(ca string) bool {
		return slices.Contains(oldest, ca) && !slices.Contains(inUse, ca)
	})
}

// usersWithoutCertificate are the etcd names of the EtcdUsers that have never had a certificate.
func (o observation) usersWithoutCertificate(record jobs.RootUser) map[string]bool {
	names := map[string]bool{}
	for i := range o.users {
		u := &o.users[i]
		withdrawn := slices.ContainsFunc(record.Withdrawn, func(w jobs.Withdrawal) bool {
			return w.Name == namespacedName(u)
		})
		names[permissions.Name(u)] = u.Status.Issuer == nil && !withdrawn && !o.store.Owns(permissions.Name(u))
	}
	return names
}
