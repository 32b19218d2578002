package etcdmodel

import (
	"context"
	"strconv"

	"github.com/quorate/quorate/internal/etcd"
)

// The methods of Versions.
const (
	MethodClusterVersion Method = "ClusterVersion"
	MethodOwnMembers     Method = "OwnMembers"
)

// ClusterVersion implements Versions. Any serving member responds, including a learner.
func (c modelClient) ClusterVersion(ctx context.Context) (minor string, err error) {
	err = c.call(ctx, Call{Method: MethodClusterVersion}, func(p *process) error {
		if p.disk.versionLogged() {
			minor = "3." + strconv.Itoa(p.disk.view.minor)
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	return minor, nil
}

// OwnMembers implements Versions.
func (c modelClient) OwnMembers(ctx context.Context) (list etcd.MemberList, err error) {
	err = c.call(ctx, Call{Method: MethodOwnMembers}, func(p *process) error {
		list = p.disk.list()
		return nil
	})
	if err != nil {
		return etcd.MemberList{}, err
	}
	return list, nil
}

// list is the member list as the data directory has it.
func (d *disk) list() etcd.MemberList {
	list := etcd.MemberList{ClusterID: d.cluster}
	for _, m := range d.view.members {
		member := etcd.Member{ID: m.id, Name: m.name, PeerURLs: []string{m.peerURL}, Learner: m.learner}
		if m.clientURL != "" {
			member.ClientURLs = []string{m.clientURL}
		}
		list.Members = append(list.Members, member)
	}
	return list
}
