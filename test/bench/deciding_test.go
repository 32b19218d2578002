package main

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestProgressOf_RollingUpdate(t *testing.T) {
	pod := func(name, uid, container string, generation int64, ready bool) corev1.Pod {
		return corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(uid), Generation: generation},
			Status:     corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{ContainerID: container, Ready: ready}}},
		}
	}
	other := pod("b", "2", "y", 1, true)
	before := []memberState{{pod: pod("a", "1", "x", 1, true)}, {pod: other}}
	ending := pod("a", "1", "x", 1, true)
	ending.DeletionTimestamp = new(metav1.Now())
	for name, tc := range map[string]struct {
		pods []corev1.Pod
		want progress
	}{
		"nothing was changed yet":  {[]corev1.Pod{pod("a", "1", "x", 1, true), other}, progress{left: 2}},
		"a crash is not a change":  {[]corev1.Pod{pod("a", "1", "z", 1, false), other}, progress{left: 2}},
		"the image was changed":    {[]corev1.Pod{pod("a", "1", "x", 2, true), other}, progress{changing: true, left: 1}},
		"the new container starts": {[]corev1.Pod{pod("a", "1", "z", 2, false), other}, progress{changing: true, left: 1}},
		"it is back":               {[]corev1.Pod{pod("a", "1", "z", 2, true), other}, progress{left: 1}},
		"the Pod is being deleted": {[]corev1.Pod{ending, other}, progress{changing: true, left: 1}},
		"it is gone":               {[]corev1.Pod{other}, progress{changing: true, left: 1}},
		"a new Pod replaced it":    {[]corev1.Pod{pod("a", "3", "", 1, false), other}, progress{changing: true, left: 1}},
		"the new Pod is ready":     {[]corev1.Pod{pod("a", "3", "z", 1, true), other}, progress{left: 1}},
		"the last Pod is updated":  {[]corev1.Pod{pod("a", "3", "z", 1, true), pod("b", "2", "z", 2, true)}, progress{}},
	} {
		if got := progressOf(before, tc.pods); got != tc.want {
			t.Errorf("%s: %+v, want %+v", name, got, tc.want)
		}
	}
}
