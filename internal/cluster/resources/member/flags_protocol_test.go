package member

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	aes128 = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"
	aes256 = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
)

func withMinVersion(v v1alpha1.TLSVersion) *v1alpha1.EtcdCluster {
	return spectest.Cluster(spectest.TLS(func(s *v1alpha1.TLSSpec) { s.MinVersion = &v }))
}

func withSuites(names ...string) *v1alpha1.EtcdCluster {
	return spectest.Cluster(spectest.TLS(func(s *v1alpha1.TLSSpec) { s.CipherSuites = names }))
}

// Each restriction adds one flag in every minor.
func TestFlags_TLSRestrictions(t *testing.T) {
	for _, version := range releases.Tested() {
		in := state.Incarnation{Version: version}
		byDefault := Flags(spectest.Cluster(), in, state.Start{})
		for want, c := range map[string]*v1alpha1.EtcdCluster{
			"--tls-min-version=TLS1.3":                 withMinVersion(v1alpha1.TLSVersion13),
			"--cipher-suites=" + aes128 + "," + aes256: withSuites(aes256, aes128),
		} {
			added := slices.DeleteFunc(Flags(c, in, state.Start{}), func(f string) bool { return slices.Contains(byDefault, f) })
			if !slices.Equal(added, []string{want}) {
				t.Errorf("etcd %s also gets %q, want %s", version, added, want)
			}
		}
	}
}

// Members restart only if the effect of a restriction changes.
func TestCompare_TLSRestrictions(t *testing.T) {
	const version = "3.6.16"
	for name, row := range map[string]struct {
		a, b *v1alpha1.EtcdCluster
		want []string
	}{
		"the default version": {spectest.Cluster(), withMinVersion(v1alpha1.TLSVersion12), nil},
		"an empty list":       {spectest.Cluster(), withSuites([]string{}...), nil},
		"another order":       {withSuites(aes128, aes256), withSuites(aes256, aes128), nil},
		"TLS 1.3":             {spectest.Cluster(), withMinVersion(v1alpha1.TLSVersion13), []string{"tls.minVersion"}},
		"a list":              {spectest.Cluster(), withSuites(aes128), []string{"tls.cipherSuites"}},
		"a longer list":       {withSuites(aes128), withSuites(aes128, aes256), []string{"tls.cipherSuites"}},
		"both": {
			withSuites(aes128), withMinVersion(v1alpha1.TLSVersion13), []string{"tls.cipherSuites", "tls.minVersion"},
		},
	} {
		a, b := Applied(row.a, version), Applied(row.b, version)
		for _, d := range []state.Difference{Compare(a, b), Compare(b, a)} {
			if !slices.Equal(d.Recreate, row.want) {
				t.Errorf("%s: the difference is %+v, want %q", name, d, row.want)
			}
		}
		// Other flags would rule out changing the image in place.
		in := state.Incarnation{Version: version}
		if row.want == nil && !slices.Equal(Flags(row.a, in, state.Start{}), Flags(row.b, in, state.Start{})) {
			t.Errorf("%s changes the flags without a restart", name)
		}
	}
}
