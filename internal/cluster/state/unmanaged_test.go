package state

import (
	"reflect"
	"testing"
)

// The texts are those that 99d21290 stores.
func TestUnmanaged_StoredFormat(t *testing.T) {
	const subject = "beef at http://a:2380,http://b:2380; f0 at https://c:2380"
	voters := []UnmanagedMember{
		{ID: 0xbeef, PeerURLs: []string{"http://a:2380", "http://b:2380"}},
		{ID: 0xf0, PeerURLs: []string{"https://c:2380"}},
	}
	if got := EncodeUnmanagedMembers(voters); got != subject {
		t.Errorf("encoded %q, want %q", got, subject)
	}
	if got := DecodeUnmanagedMembers(subject); !reflect.DeepEqual(got, voters) {
		t.Errorf("decoded %v, want %v", got, voters)
	}
	if loss := (QuorumLoss{Missing: []MissingVoter{{Why: "it was added by hand"}}}); !loss.AllMissingWereAddedByHand() {
		t.Error("the stored reason of a missing voter is not recognized")
	}
}
