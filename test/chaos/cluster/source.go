package cluster

import (
	"context"
	"errors"
	"net"
	"slices"
	"strconv"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Source is the name and the "app" label of the StatefulSet that a scenario takes over.
const Source = "old"

// SourcePod is the Pod of a member of the source, or nil.
func (o *Objects) SourcePod(member string) *corev1.Pod {
	if i := slices.IndexFunc(o.Source.Items, func(p corev1.Pod) bool { return p.Name == member }); i >= 0 {
		return &o.Source.Items[i]
	}
	return nil
}

// SourceMembers names the members of the source for as long as their Pods exist, even while they terminate.
func (o *Objects) SourceMembers() []string {
	var names []string
	for _, pod := range o.Source.Items {
		names = append(names, pod.Name)
	}
	return names
}

// connectToSource uses plain text, as the source's clients do.
func connectToSource(pod *corev1.Pod) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints:   []string{net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(metadata.ClientPort))},
		DialOptions: []grpc.DialOption{grpc.WithConnectParams(redial)},
		Logger:      zap.NewNop(),
	})
}

// SourceAlarms counts the alarms of the source. A fence is one.
func (p *Pool) SourceAlarms(ctx context.Context) (alarms int, err error) {
	err = p.trySource(ctx, func(ctx context.Context, _ *corev1.Pod, m clientv3.Maintenance) error {
		list, err := m.AlarmList(ctx)
		if err == nil {
			alarms = len(list.Alarms)
		}
		return err
	})
	return alarms, err
}

// SourceLeader is the Pod of the source's leader.
func (p *Pool) SourceLeader(ctx context.Context) (leader *corev1.Pod, err error) {
	err = p.trySource(ctx, func(ctx context.Context, pod *corev1.Pod, m clientv3.Maintenance) error {
		status, err := m.Status(ctx, "")
		if err == nil && status.Leader != status.Header.MemberId {
			return errors.New(pod.Name + " is a follower")
		}
		leader = pod
		return err
	})
	return leader, err
}

// trySource tries one member of the source after another, until one succeeds.
func (p *Pool) trySource(
	ctx context.Context, try func(context.Context, *corev1.Pod, clientv3.Maintenance) error,
) error {
	err := errors.New("the source has no Pod")
	for _, pod := range p.cluster.Objects().Source.Items {
		var etcd *clientv3.Client
		if etcd, err = p.Client(pod.Name); err != nil {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		err = try(ctx, &pod, Maintenance(etcd))
		if cancel(); err == nil {
			break
		}
	}
	return err
}
