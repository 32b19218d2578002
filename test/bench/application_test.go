package main

import (
	"context"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

func TestCost_AnOutageThatLastsUntilTheEndIsAPause(t *testing.T) {
	start := time.Now()
	a := application{requests: []request{
		{start: start, end: start, header: &etcdserverpb.ResponseHeader{}},
		{start: start.Add(20 * time.Second), end: start.Add(25 * time.Second), err: context.DeadlineExceeded},
	}}
	var c cost
	if a.addRequestsTo(&c, start); c.Pause != 20 || c.FailedReads != 1 {
		t.Errorf("the cost is %+v, want a pause of 20 s and one failed read", c)
	}
}

func TestCost_ADroppedWriteShowsItsDuration(t *testing.T) {
	start := time.Now()
	a := application{requests: []request{
		{start: start, end: start, header: &etcdserverpb.ResponseHeader{RaftTerm: 2}},
		{start: start, end: start, header: &etcdserverpb.ResponseHeader{RaftTerm: 3}},
		{write: true, start: start, end: start.Add(7 * time.Second), err: rpctypes.ErrTimeout},
	}}
	var c cost
	if a.addRequestsTo(&c, start); c.LongestFailure != 7 || c.Dropped != 1 || c.LeaderChanges != 1 {
		t.Errorf("the cost is %+v, want one leader change that drops a write for 7 s", c)
	}
}

func TestExampleCost_CountsRetriesAndMissingEntries(t *testing.T) {
	start := time.Now()
	var lines []outputLine
	for i, text := range []string{"saw /a/00000000", "retrying: timeout", "saw /a/00000001", "saw /a/00000003", "starting over: EOF"} {
		lines = append(lines, outputLine{start.Add(time.Duration(i) * time.Second), "12:00:00 " + text})
	}
	var got exampleCost
	if got.add(lines, start); got != (exampleCost{Writes: 2, Retries: 1, Failed: 2, Pause: 2}) {
		t.Errorf("the cost is %+v", got)
	}
}
