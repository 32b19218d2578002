package etcd

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestChanges_CoalescedWithoutBlocking(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChanges()
		defer c.close()
		for range 1000 {
			c.add("ns/a")
			c.add("ns/b")
		}
		got := map[string]int{}
		for done := false; !done; {
			select {
			case name := <-c.out:
				got[name]++
			case <-time.After(200 * time.Millisecond):
				done = true
			}
		}
		// The name that is being sent has left the queue, so it may be reported again.
		if got["ns/a"] < 1 || got["ns/a"] > 2 || got["ns/b"] < 1 || got["ns/b"] > 2 {
			t.Errorf("reported %v, want each once or twice", got)
		}
	})
}
