package main

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/test/framework"
)

func TestReport_FailsOnALostWrite(t *testing.T) {
	t.Parallel()
	acknowledged := map[string]string{"a": "1", "b": "2"}
	for name, test := range map[string]struct {
		member map[string]string
		want   string
	}{
		"a write without acknowledgement": {map[string]string{"a": "1", "b": "2", "c": "3"}, "2 writes acknowledged, 0 lost"},
		"one member lacks a key":          {map[string]string{"a": "1"}, "2 writes acknowledged, 1 lost"},
		"one member has another value":    {map[string]string{"a": "1", "b": "old"}, "2 writes acknowledged, 1 lost"},
		"one member is empty":             {nil, "2 writes acknowledged, 2 lost"},
	} {
		var out strings.Builder
		err := (&screen{out: &out}).report(acknowledged, []map[string]string{acknowledged, test.member}, "1 s")
		if !strings.Contains(out.String(), test.want) || (err == nil) != strings.HasSuffix(test.want, " 0 lost") {
			t.Errorf("%s: printed %q and returned %v, want %q", name, out.String(), err, test.want)
		}
	}
}

func TestCovers_OnlyTimedRanges(t *testing.T) {
	t.Parallel()
	span := func(from, to int64) []contents.Stretch {
		return []contents.Stretch{{From: contents.State{Time: time.Unix(from, 0)}, To: contents.State{Time: time.Unix(to, 0)}}}
	}
	a := contents.Archive{Lineages: []contents.Lineage{{Stretches: span(10, 30), Untimed: span(15, 20)}}}
	for second, want := range map[int64]bool{9: false, 10: true, 17: false, 30: true, 31: false} {
		if got := covers(a, time.Unix(second, 0)); got != want {
			t.Errorf("second %d: covered is %t, want %t", second, got, want)
		}
	}
}

func TestMissingImage_AllowsARetry(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for _, test := range []struct {
		reason string
		age    time.Duration
		fatal  bool
	}{{"ImagePullBackOff", time.Minute, true}, {"ErrImagePull", 0, false}, {"ContainerCreating", time.Minute, false}} {
		pod := corev1.Pod{CreationTimestamp: metav1.NewTime(now.Add(-test.age))}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: test.reason}}},
		}
		if err := missingImage([]corev1.Pod{pod}, now.Add(-time.Second)); (err != nil) != test.fatal {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func TestSuggestions_UseSudoIfTheDemoDid(t *testing.T) {
	d := &demo{env: &framework.Environment{Kube: &framework.Kube{Provider: framework.Local}}}
	for uid, want := range map[string]int{"1000": 3, "": 0} {
		t.Setenv("SUDO_UID", uid)
		if text := d.suggestions() + d.cleanup(); strings.Count(text, " sudo ") != want {
			t.Errorf("SUDO_UID=%s: want %d commands with sudo, got:\n%s", uid, want, text)
		}
	}
}
