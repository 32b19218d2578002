package framework

import "testing"

func TestWhileLeading(t *testing.T) {
	const act = "starting defragment"
	leads, follows := "demo-0: 8e9e became leader at term 3", "demo-0: 8e9e became follower at term 4"
	for _, tt := range []struct {
		name          string
		lines         []string
		followed, led int
	}{
		{"a member that never led", []string{follows, "demo-0: " + act}, 1, 0},
		{"a member that leads", []string{leads, "demo-0: " + act}, 0, 1},
		{"a member that transferred leadership", []string{leads, follows, "demo-0: " + act}, 1, 0},
		{"another member than the leader", []string{leads, "demo-1: " + act}, 1, 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			followed, led := WhileLeading(tt.lines, act)
			if followed != tt.followed || led != tt.led {
				t.Errorf("%d while it followed and %d while it led, want %d and %d", followed, led, tt.followed, tt.led)
			}
		})
	}
}
