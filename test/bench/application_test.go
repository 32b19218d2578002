package main

import (
	"context"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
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
