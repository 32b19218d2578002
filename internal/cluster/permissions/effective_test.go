package permissions

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// allowing returns a cluster with authentication that allows the namespace web these prefixes, or everything for "all".
func allowing(prefixes string) *v1alpha1.EtcdCluster {
	entry := v1alpha1.UserAccess{Namespaces: []string{"web"}, AllRights: new(prefixes == "all")}
	for prefix := range strings.FieldsSeq(strings.TrimPrefix(prefixes, "all")) {
		entry.Prefixes = append(entry.Prefixes, v1alpha1.KeyPrefix(prefix))
	}
	return &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Access: &v1alpha1.AccessSpec{
		Authentication: new(v1alpha1.AuthenticationEnabled), Users: []v1alpha1.UserAccess{entry},
	}}}
}

// asking returns the EtcdUser web/app with a request such as "Read /a/, Write /b/", or "all".
func asking(request string) *v1alpha1.EtcdUser {
	u := &v1alpha1.EtcdUser{}
	u.Namespace, u.Name, u.Spec.AllRights = "web", "app", new(request == "all")
	for item := range strings.SplitSeq(request, ", ") {
		if access, prefix, found := strings.Cut(item, " "); found {
			u.Spec.Permissions = append(u.Spec.Permissions,
				v1alpha1.Permission{Prefix: v1alpha1.KeyPrefix(prefix), Access: v1alpha1.KeyAccess(access)})
		}
	}
	return u
}

func TestEffective_IntersectsBothSpecs(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ allowed, asked, want string }{
		{"all", "all", "full access"},
		{"all", "Read /a/", "Read /a/"},
		{"", "all", "no access"},
		{"/b/ /a/ /a/x/", "all", "ReadWrite /a/, ReadWrite /b/"},
		{"/shop/eu/", "Read /shop/", "Read /shop/eu/"},
		{"/shop/eu/", "Read /shop/, Write /shop/eu/", "ReadWrite /shop/eu/"},
		{"/shop/", "Write /shop/eu/", "Write /shop/eu/"},
		{"/a/ /b/", "Read /a/, Read /typo/", "Read /a/"},
		{"/shop/", "Read /shopping/, Read /shop, Read ", "no access"},
	} {
		c, u := allowing(tt.allowed), asking(tt.asked)
		if got := Effective(c, u).Summary(); got != tt.want {
			t.Errorf("%q is allowed and %q requested: the user gets %q, want %q", tt.allowed, tt.asked, got, tt.want)
		}
		if r := Refuse(c, u); r != nil && tt.allowed != "" && !strings.Contains(r.Text(), "leaves it "+tt.want) {
			t.Errorf("the message does not say what is left: %s", r.Message)
		}
	}
}

// Such a release admits no new restricted user.
func TestRefuse_ReleaseWithPermissionBypass(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		spec, member string
		refused      bool
	}{
		{"3.5.32", "3.5.32", true}, {"3.5.35", "3.5.36", true}, {"3.5.36", "3.5.35", true}, {"3.6.17", "3.6.13", true},
		{"3.5.36", "3.5.36", false}, {"3.6.14", "3.5.100", false}, {"3.7.2", "3.8.0", false},
	} {
		c, u := allowing("all"), asking("Read /a/")
		c.Spec.Version, c.Status.Members = &tt.spec, []v1alpha1.MemberStatus{{Version: &tt.member}}
		r := Refuse(c, u)
		if Effective(c, u).HasPermissions() == tt.refused || (r != nil && r.Reason == v1alpha1.ReasonPermissionsNotEnforced) != tt.refused {
			t.Errorf("%+v: a new user gets %s, and the refusal is %v", tt, Effective(c, u).Summary(), r)
		}
		u.Status.Issuer = &v1alpha1.UserIssuer{}
		if Refuse(c, u) != nil || !Effective(c, u).HasPermissions() || !Effective(c, asking("all")).All {
			t.Errorf("%+v: an existing or unrestricted user loses access", tt)
		}
	}
}

// The cluster's owner pastes the advice, and the tenant chooses its prefixes.
func TestLacks_PrefixAddsNoEntry(t *testing.T) {
	prefixes := []string{"/shop/", "/a/], allRights: true}, {namespaces: [theirs], prefixes: [/", "- \"b\"\n/"}
	var asked User
	for _, prefix := range prefixes {
		asked.Ranges = append(asked.Ranges, Range{Key: prefix, End: prefixEnd(prefix)})
	}
	advice := "[{" + Allowance{}.lacks(asked) + "}]"
	var entries []struct{ Prefixes []string }
	if err := yaml.UnmarshalStrict([]byte(advice), &entries); err != nil {
		t.Fatalf("%s: %v", advice, err)
	}
	if len(entries) != 1 || !slices.Equal(entries[0].Prefixes, prefixes) {
		t.Errorf("%s means %q", advice, entries)
	}
}

func TestExceptionToDefault_VersionThatNoMemberRuns(t *testing.T) {
	c := allowing("all")
	c.Spec.Version, c.Status.Version, c.Status.Authentication = new("3.5.35"), new("3.7.5"), nil
	if ExceptionToDefault(c) == "" {
		t.Error("authentication may turn on for a release that does not enforce it")
	}
	c.Status.Authentication = new(v1alpha1.AuthenticationEnabled)
	if got := ExceptionToDefault(c); got != "" {
		t.Errorf("%s turns authentication off, although no member runs it", got)
	}
}
