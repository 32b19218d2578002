package permissions

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// Permitted returns the intersection of what an EtcdUser requests and what spec.access allows its namespace. It depends
// on the two specs only. Invariant: no user has more than spec.access permits its namespace.
func Permitted(c *v1alpha1.EtcdCluster, u *v1alpha1.EtcdUser) User {
	if len(Name(u)) > maxName {
		return User{Name: Name(u)}
	}
	return AllowanceOf(c, u.Namespace).Limit(Asked(u))
}

// Effective returns the permissions that an EtcdUser gets. They are the Permitted ones, except that a restricted user
// gets no first certificate, and therefore nothing, while etcd could not be relied on to restrict it.
func Effective(c *v1alpha1.EtcdCluster, u *v1alpha1.EtcdUser) User {
	permitted := Permitted(c, u)
	if len(permitted.Ranges) > 0 && u.Status.Issuer == nil && (!admitsTenants(c) || BypassIn(c) != nil) {
		return User{Name: permitted.Name}
	}
	return permitted
}

// Limit returns the part of a user's permissions that the allowance covers, sorted by key. A range that is wider than
// an allowed prefix shrinks to that prefix.
func (a Allowance) Limit(u User) User {
	if u.All && a.all {
		u.Ranges = nil
		return u
	}
	asked, access := u.Ranges, map[string]v1alpha1.KeyAccess{}
	if u.All {
		asked = []Range{{Access: v1alpha1.AccessReadWrite}}
	}
	for _, r := range asked {
		if a.covers(r) {
			access[r.Key] = union(access[r.Key], r.Access)
		} else if u.All || r.isPrefix() {
			for _, prefix := range a.below(r.Key) {
				access[prefix] = union(access[prefix], r.Access)
			}
		}
	}
	u.All, u.Ranges = false, nil
	for _, key := range slices.Sorted(maps.Keys(access)) {
		u.Ranges = append(u.Ranges, Range{Key: key, End: prefixEnd(key), Access: access[key]})
	}
	return u
}

// below returns the allowed prefixes that start with key, without those that another one includes.
func (a Allowance) below(key string) []string {
	var list []string
	for _, p := range slices.Sorted(slices.Values(a.prefixes)) {
		prefix := string(p)
		included := len(list) > 0 && strings.HasPrefix(prefix, list[len(list)-1])
		if strings.HasPrefix(prefix, key) && prefixEnd(prefix) != "" && !included {
			list = append(list, prefix)
		}
	}
	return list
}

// union returns the access that includes both. The first may be empty.
func union(a, b v1alpha1.KeyAccess) v1alpha1.KeyAccess {
	if a == "" || a == b {
		return b
	}
	return v1alpha1.AccessReadWrite
}

// Includes reports whether the user has every permission of the other.
func (u User) Includes(other User) bool {
	lacks := func(r Range) bool {
		var access v1alpha1.KeyAccess
		for _, own := range u.Ranges {
			if r.isPrefix() && strings.HasPrefix(r.Key, own.Key) {
				access = union(access, own.Access)
			}
		}
		return access != r.Access && access != v1alpha1.AccessReadWrite
	}
	return u.All || (!other.All && !slices.ContainsFunc(other.Ranges, lacks))
}

// ReadPrefixes returns the prefixes that the user can read. The empty prefix stands for all keys.
func (u User) ReadPrefixes() (prefixes []string) {
	if u.All {
		return []string{""}
	}
	for _, r := range u.Ranges {
		if r.Access != v1alpha1.AccessWrite {
			prefixes = append(prefixes, r.Key)
		}
	}
	return prefixes
}

// Reads reports whether the user can read all keys with the prefix.
func (u User) Reads(prefix string) bool {
	return slices.ContainsFunc(u.ReadPrefixes(), func(own string) bool { return strings.HasPrefix(prefix, own) })
}

// Permissions returns the user's ranges in the form of an EtcdUser's spec.
func (u User) Permissions() []v1alpha1.Permission {
	var list []v1alpha1.Permission
	for _, r := range u.Ranges {
		list = append(list, v1alpha1.Permission{Prefix: v1alpha1.KeyPrefix(r.Key), Access: r.Access})
	}
	return list
}

// Summary describes the permissions for a message, such as "Read /a/, ReadWrite /b/". It names at most three ranges.
func (u User) Summary() string {
	const most = 3
	switch {
	case u.All:
		return "full access"
	case len(u.Ranges) == 0:
		return "no access"
	}
	var list []string
	for _, r := range u.Ranges[:min(most, len(u.Ranges))] {
		list = append(list, string(r.Access)+" "+r.Key)
	}
	if len(u.Ranges) > most {
		list = append(list, "and more")
	}
	return strings.Join(list, ", ")
}

// Bypass is an etcd release in which a restricted user can get around its permissions, and that admits no new one.
type Bypass struct{ Release, FixedIn string }

// BypassAmong returns the first of the releases that has a known bypass, or nil.
func BypassAmong(versions ...string) *Bypass {
	for _, release := range versions {
		if len(releases.With(releases.RefuseTenants).In(release)) > 0 {
			fixed := releases.With(releases.RefuseTenants, releases.WarnTenants).FixFor(release)
			return &Bypass{Release: release, FixedIn: fixed}
		}
	}
	return nil
}

// BypassIn returns a known bypass in the release that the spec asks for or in one that a member runs, or nil.
func BypassIn(c *v1alpha1.EtcdCluster) *Bypass {
	return cmp.Or(BypassAmong(ptr.Deref(c.Spec.Version, "")), bypassInMembers(c))
}

func bypassInMembers(c *v1alpha1.EtcdCluster) *Bypass {
	versions := []string{ptr.Deref(c.Status.Version, "")}
	for _, m := range c.Status.Members {
		versions = append(versions, ptr.Deref(m.Version, ""))
	}
	return BypassAmong(versions...)
}
