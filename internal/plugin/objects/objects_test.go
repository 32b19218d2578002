package objects

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive/query"
)

const (
	encrypted   = "k8s:enc:aescbc:v1:key:\xff"
	terminating = `,"deletionTimestamp":"2026-01-31T12:00:00Z"`
)

// stored is an object as JSON. The end-to-end tests have a real kube-apiserver's protobuf.
func stored(uid, metadata, spec string) string {
	return fmt.Sprintf(`{"metadata":{"uid":%q%s},"spec":{%s}}`, uid, metadata, spec)
}

func plain(uid string) string { return stored(uid, "", "") }

func owned(uid, owner string) string {
	return stored(uid, `,"ownerReferences":[{"apiVersion":"z.example/v1","name":"`+owner+`","controller":true,"uid":"`+owner+`"}]`, "")
}

func TestInventory_Decide(t *testing.T) {
	t.Parallel()
	type keys = map[string][2]string // the past and the present
	both := func(value string) [2]string { return [2]string{value, value} }
	for name, c := range map[string]struct {
		object  string
		keys    keys
		created string // with | for a pause
		says    string
	}{
		"owners come first, and the namespace last": {"ns/shop", keys{
			"namespaces/shop": {plain("n")}, "z.example/apps/shop/app": {plain("a")}, "deployments/shop/web": {owned("d", "a")},
			"configmaps/shop/own": {owned("c", "n")}, "pods/shop/pod": {owned("p", "d")}, "configmaps/shop2/other": {plain("o")},
			"clusterroles/shop": {plain("r")}, "configmaps/shop/dying": {stored("x", terminating, "")},
		}, "app web shop own", ""},
		"an owner that has an owner is seen before its dependents": {"app/a", keys{
			"z.example/apps/a": {plain("a")}, "roles/shop/b": {owned("b", "a")}, "configmaps/shop/c": {owned("c", "b")},
			"configmaps/shop/c2": {owned("c2", "b")}, "configmaps/shop/d": {owned("d", "c")},
		}, "a b | c c2 | d", "restart kube-controller-manager"},
		"the owner was deleted earlier": {"rs/shop/web-1", keys{
			"namespaces/shop": both(plain("n")), "replicasets/shop/web-1": {owned("r", "d")},
		}, "", "its owner instead"},
		"the owner may be encrypted": {"rs/shop/web-1", keys{
			"namespaces/shop": both(plain("n")), "replicasets/shop/web-1": {owned("r", "d")}, "deployments/shop/d": both(encrypted),
		}, "web-1", ""},
		"the owner may be in another API server": {"rs/shop/web-1", keys{
			"namespaces/shop": both(plain("n")), "replicasets/shop/web-1": {owned("r", "d")},
			"apiregistration.k8s.io/apiservices/v1.z.example": both(plain("s")),
		}, "web-1", ""},
		"a token follows its ServiceAccount": {"ns/shop", keys{
			"namespaces/shop": {plain("n")}, "secrets/shop/token": {encrypted}, "serviceaccounts/shop/sa": {plain("s")},
		}, "sa token shop", "secrets are encrypted"},
		"a pipeline has recreated a part": {"ns/shop", keys{
			"namespaces/shop": {plain("n"), plain("n2")}, "deployments/shop/web": {plain("d"), plain("d2")},
			"replicasets/shop/web-1": {owned("r", "d")}, "secrets/shop/password": {plain("s")},
		}, "password", ""},
		"an interrupted undo continues": {"ns/shop", keys{
			"namespaces/shop": {plain("n")}, "deployments/shop/web": both(plain("d")), "replicasets/shop/web-1": {owned("r", "d")},
		}, "web-1 shop", ""},
		"a node port is reused": {"svc/shop/web", keys{
			"namespaces/shop": both(plain("n")), "services/specs/shop/web": {stored("s", "", `"ports":[{"nodePort":30080}]`)},
			"services/specs/other/new": {"", stored("t", "", `"healthCheckNodePort":30080`)},
		}, "", "30080 now belongs to Service other/new"},
		"a volume is bound again": {"pvc/shop/data", keys{
			"namespaces/shop": both(plain("n")), "persistentvolumeclaims/shop/data": {stored("c", "", `"volumeName":"pv"`)},
			"persistentvolumes/pv": {plain("v"), stored("v", "", `"claimRef":{"uid":"other"}`)},
		}, "data", "another PVC"},
		"a CRD brings its objects": {"crd/apps.z.example", keys{
			"apiextensions.k8s.io/customresourcedefinitions/apps.z.example": {plain("c")}, "z.example/apps/shop/app": {plain("a")},
		}, "apps.z.example | app", "restart kube-controller-manager"},
		"an object needs its CRD": {"app/shop/app", keys{
			"namespaces/shop": both(plain("n")),
			"apiextensions.k8s.io/customresourcedefinitions/apps.z.example": {plain("c")}, "z.example/apps/shop/app": {plain("a")},
		}, "", "--object customresourcedefinitions"},
		"the garbage collector has not finished": {"deployment.apps/shop/web", keys{
			"namespaces/shop": both(plain("n")), "deployments/shop/web": {plain("d")}, "replicasets/shop/web-1": both(owned("r", "d")),
		}, "", "has not finished"},
		"the namespace is terminating": {"ns/shop", keys{"namespaces/shop": {plain("n"), stored("n", terminating, "")}}, "", "has not finished"},
		"the state is too late":        {"ns/shop", keys{"namespaces/shop": {stored("n", terminating, "")}}, "", "already being deleted"},
		"the namespace is gone too":    {"secret/shop/a", keys{"secrets/shop/a": {plain("s")}}, "", "--object namespaces/shop"},
		"two groups have the type":     {"app/a", keys{"y.example/apps/a": {plain("y")}, "z.example/apps/a": {plain("z")}}, "", "several types"},
	} {
		wanted, err := ParseName(c.object)
		if err != nil {
			t.Fatal(err)
		}
		v := NewInventory(DefaultPrefix, wanted)
		for key, values := range c.keys {
			var states [2]*query.Key
			for i, value := range values {
				if value != "" {
					states[i] = &query.Key{Key: []byte(DefaultPrefix + key), Value: []byte(value)}
				}
			}
			v.Add(states[0], states[1])
		}
		decisions, err := v.Decide()
		var created []string
		for _, d := range decisions {
			if d.Pause > 0 {
				created = append(created, "|")
			}
			if d.Verdict == Create {
				created = append(created, d.Name.Name)
			}
		}
		said := fmt.Sprint(v.Warnings(decisions), err)
		if strings.Join(created, " ") != c.created || !strings.Contains(said, cmp.Or(c.says, "[] <nil>")) {
			t.Errorf("%s: creates %q and says %s, want %q and %q", name, created, said, c.created, c.says)
		}
	}
}

func TestSearch_Began(t *testing.T) {
	t.Parallel()
	live, dying := plain("n"), stored("n", terminating, "")
	for want, values := range map[string][]string{ // from revision 1 on; "" is a deletion
		"3 <nil>": {live, live, dying, dying, "", live}, "5 <nil>": {live, dying, "", live, ""}, "0 <nil>": {live},
		"has not finished": {live, dying}, "revisions [2 3]": {encrypted, encrypted, encrypted, ""},
	} {
		s, version := NewSearch("/tenant/", Name{Resource: namespaces, Name: "shop"}), int64(0)
		for i, value := range values {
			if version++; value == "" {
				version = 0
			}
			s.Add(query.Key{Key: []byte("/tenant/namespaces/shop"), Value: []byte(value), ModRevision: int64(i + 1), Version: version})
		}
		if got := fmt.Sprint(s.Began()); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPrefixOf(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]string{"/tenant/secrets/a/b": "/tenant/", "/a/registry/secrets/a/b": "/a/registry/"} {
		if got := prefixOf(key, []byte(encrypted)); got != want || prefixOf(key, []byte("{}")) != "" {
			t.Errorf("%s: got %q, want %q, and only for a kube-apiserver's value", key, got, want)
		}
	}
}
