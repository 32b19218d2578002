package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
)

// startThree starts a cluster on addresses that the benchmark does not use. Linux has all of 127.0.0.0/8.
func startThree(t *testing.T) (*ensemble, []*fakeMember) {
	t.Helper()
	e, api := newEnsemble("ns/demo"), newAPI()
	var list []string
	for slot := range 3 {
		list = append(list, fmt.Sprintf("demo-%d=http://demo-%d:2380", slot, slot))
	}
	var members []*fakeMember
	for slot := range 3 {
		name, ip := metadata.MemberName("demo", slot), fmt.Sprintf("127.99.0.%d", slot+1)
		m, err := startMember(e, etcdmodel.ProcessConfig{
			PodUID: name, Name: name, Address: ip + ":2379", PeerURL: "http://" + name + ":2380",
			ClientURL: "http://" + name + ":2379", InitialCluster: strings.Join(list, ","), Token: "token", Version: "3.6.17",
		}, ip, api, nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(m.kill)
		members = append(members, m)
	}
	for range 20 * electionTicks {
		e.pass(time.Now())
	}
	return e, members
}

func TestMembers_AnswerOperatorClient(t *testing.T) {
	e, members := startThree(t)
	pool := etcd.NewPool(etcd.PoolOptions{})
	defer pool.Close()
	clients := map[string]etcd.Client{}
	for _, m := range members {
		c, err := pool.Client(etcd.Target{Cluster: e.key, PodUID: m.config.PodUID, Address: m.config.Address})
		if err != nil {
			t.Fatal(err)
		}
		clients[m.config.Name] = c
	}
	s, err := clients["demo-0"].Status(t.Context())
	if err != nil || s.Leader == 0 || s.MemberID != e.state("demo-0").MemberID || s.Version != "3.6.17" {
		t.Fatalf("the status is %+v, %v", s, err)
	}
	list, err := clients["demo-1"].Members(t.Context())
	if err != nil || len(list.Members) != 3 || !list.Members[0].Started() {
		t.Errorf("the members are %+v, %v", list, err)
	}
	if err := errors.Join(clients["demo-2"].Read(t.Context()), clients["demo-2"].MayChange(t.Context())); err != nil {
		t.Error(err)
	}
	ended, leader := "", members[0]
	for _, m := range members {
		if e.state(m.config.PodUID).MemberID == s.Leader {
			leader = m
			continue
		}
		ended = m.config.Name
	}
	for _, m := range members {
		if m.config.Name == ended {
			m.kill()
		}
	}
	if _, err := clients[ended].Status(t.Context()); err == nil {
		t.Errorf("%s answers after it was killed", ended)
	}
	ip, _, _ := strings.Cut(leader.config.Address, ":")
	peers, err := etcd.ReadPeers(t.Context(), fmt.Sprintf("%s:%d", ip, metadata.MetricsPort), s.Leader)
	if err != nil || len(peers.Active) != 1 {
		t.Errorf("the leader hears from %+v, %v; want one peer", peers, err)
	}
}

func TestMembers_HungClusterTimesOut(t *testing.T) {
	e, members := startThree(t)
	e.hangs.Store(true)
	pool := etcd.NewPool(etcd.PoolOptions{})
	defer pool.Close()
	c, err := pool.Client(etcd.Target{Cluster: e.key, PodUID: "demo-0", Address: members[0].config.Address})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Status(t.Context()); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want a timeout", err)
	}
}
