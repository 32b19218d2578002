package source

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/etcd"
)

func TestQualified_ShortNamesUseNamespace(t *testing.T) {
	t.Parallel()
	for host, want := range map[string][]string{
		"old":                {"old.shop.svc"},
		"old-0.old":          {"old-0.old.shop.svc", "old-0.old"},
		"old-0.old.shop.svc": {"old-0.old.shop.svc"},
		"fd00::1":            {"fd00::1"},
	} {
		if got := qualified(host, "shop"); !slices.Equal(got, want) {
			t.Errorf("%s is looked up as %v, want %v", host, got, want)
		}
	}
}

func TestCandidateURLs_SkipSharedURLs(t *testing.T) {
	t.Parallel()
	members := []etcd.Member{
		{ID: 1, PeerURLs: []string{"https://old-0.peers:2380"}, ClientURLs: []string{"http://old:2379", "http://old-0:2379"}},
		{ID: 2, PeerURLs: []string{"https://old-1.peers:2380"}, ClientURLs: []string{"http://old:2379"}},
	}
	for i, want := range [][]string{{"http://old-0.peers:2379", "http://old-0:2379"}, {"http://old-1.peers:2379"}} {
		if got := candidateURLs(members[i], members, []string{"http://old:2379"}); !slices.Equal(got, want) {
			t.Errorf("member %d has the candidates %v, want %v", i, got, want)
		}
	}
}
