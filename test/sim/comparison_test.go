package sim

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/advice"
)

func (w *advised) isReady() bool {
	return meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionReady)
}

func TestCompareData_RevisionsDiffer(t *testing.T) {
	w := atRestWith(t, 3)
	for range 2 {
		w.wait(time.Minute)
		w.etcd.SkipRevision(string(w.pod("demo-1").UID))
		if w.steps(3); w.isReady() {
			t.Fatal("the cluster is still Ready")
		}
		w.awaitKept(pvcOf(w.pod("demo-1")))
		w.rest()
	}
	t.Log("the third time, writes continue and the status asks for an administrator")
	w.etcd.SkipRevision(string(w.pod("demo-1").UID))
	w.wait(5 * time.Minute)
	if w.cluster().Status.Waits[0].Reason != reasons.HashesDiffer.Reason || len(w.corruptAlarms()) > 0 {
		t.Errorf("got the alarms %v and\n%s", w.corruptAlarms(), describeStatus(w.cluster()))
	}
}

func TestCompareData_DailyOnDefaultRelease(t *testing.T) {
	w := atRestWith(t, 3, release(releases.Default), manualRepair)
	w.etcd.Corrupt(string(w.pod("demo-1").UID))
	w.pace = 5 * time.Minute
	for end := w.now.Add(24 * time.Hour); w.now.Before(end) && w.isReady(); {
		w.step(0)
	}
	if w.isReady() {
		t.Error("the cluster is still Ready after a day")
	}
}

func TestCompareData_OnlyHashesDiffer(t *testing.T) {
	w := atRestWith(t, 3, manualRepair)
	w.etcd.Corrupt(string(w.pod("demo-1").UID))
	w.pace = 9 * time.Minute / 2
	for end := w.now.Add(24 * time.Hour); w.now.Before(end); w.restart(0) {
		w.steps(2) // one starts the hashes, and the next has them
	}
	if w.pace = tickLength; w.isReady() {
		t.Fatal("the cluster is still Ready after a day, in which the operator kept restarting")
	}
	w.step(0)
	w.hide(w.pod("demo-1"), true)
	w.steps(3)
	w.hide(w.pod("demo-1"), false)
	if w.steps(3); w.isReady() {
		t.Fatal("the difference was forgotten while the member did not answer")
	}
	pvc := pvcOf(w.pod("demo-1"))
	w.follow(advice.Follows(t, reasons.RemoveCorruptMember), func(string) {
		w.removeByHand("demo-1")
		w.awaitKept(pvc)
		deleteNamed(w.world, "PersistentVolumeClaim", pvc)
	})
}
