package main

import "testing"

func TestFlags_EtcdImageRepository(t *testing.T) {
	t.Parallel()
	for name, accepted := range map[string]bool{
		"registry.example:5000/mirror/etcd": true,
		"etcd":                              true,
		"registry.example/etcd:v3.6.16":     false,
		"registry.example/etcd@sha256:1":    false,
		"https://registry.example/etcd":     false,
		"registry.example/Etcd":             false,
		"":                                  false,
	} {
		o, err := parse([]string{"--etcd-image-repository=" + name})
		if (err == nil) != accepted || accepted && o.ImageRepository != name {
			t.Errorf("%q gives %q and %v, want accepted: %t", name, o.ImageRepository, err, accepted)
		}
	}
}
