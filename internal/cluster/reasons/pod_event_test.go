package reasons

import "testing"

func TestAwaitsDetach(t *testing.T) {
	for warning, want := range map[string]bool{
		`FailedAttachVolume: Multi-Attach error for volume "pvc-1" Volume is already exclusively attached to one node`: true,
		`FailedAttachVolume: Waiting for detach for volume "pvc-1" Volume is already exclusively attached to one node`: true,
		`FailedAttachVolume: AttachVolume.Attach failed for volume "pvc-1": rpc error`:                                 false,
		"": false,
	} {
		if got := AwaitsDetach(warning); got != want {
			t.Errorf("%q: got %t", warning, got)
		}
	}
}
