package csi

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"

	pb "github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	registration "k8s.io/kubelet/pkg/apis/pluginregistration/v1"

	"github.com/quorate/quorate/hack/kube/internal/command"
	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/process"
)

// ServeNode serves the node's plugin on a socket that its kubelet discovers, also after a reboot.
func (d *Disks) ServeNode(ctx context.Context, l layout.Layout, node string) error {
	socket := filepath.Join(l.Node(node), "kubelet", "plugins_registry", "disk.sock")
	_ = os.Remove(socket) // Listen fails if it is still there
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", socket)
	if err != nil {
		return err
	}
	server, p := grpc.NewServer(), &plugin{disks: d, node: node, processes: process.Table{Records: l.Processes()}}
	registration.RegisterRegistrationServer(server, p)
	pb.RegisterNodeServer(server, p)
	return server.Serve(listener)
}

type plugin struct {
	pb.UnimplementedNodeServer
	registration.UnimplementedRegistrationServer
	disks     *Disks
	node      string
	processes process.Table
}

func (*plugin) GetInfo(context.Context, *registration.InfoRequest) (*registration.PluginInfo, error) {
	return &registration.PluginInfo{
		Type: registration.CSIPlugin, Name: DriverName, SupportedVersions: []string{"1.0.0"},
	}, nil
}

func (*plugin) NotifyRegistrationStatus(
	context.Context, *registration.RegistrationStatus,
) (*registration.RegistrationStatusResponse, error) {
	return &registration.RegistrationStatusResponse{}, nil
}

func (p *plugin) NodeGetInfo(context.Context, *pb.NodeGetInfoRequest) (*pb.NodeGetInfoResponse, error) {
	return &pb.NodeGetInfoResponse{NodeId: p.node}, nil
}

func (*plugin) NodeGetCapabilities(
	context.Context, *pb.NodeGetCapabilitiesRequest,
) (*pb.NodeGetCapabilitiesResponse, error) {
	return &pb.NodeGetCapabilitiesResponse{}, nil
}

// NodePublishVolume fails unless the disk is attached to this node.
func (p *plugin) NodePublishVolume(
	ctx context.Context, r *pb.NodePublishVolumeRequest,
) (*pb.NodePublishVolumeResponse, error) {
	options := "bind"
	if r.GetReadonly() {
		options += ",ro"
	}
	return &pb.NodePublishVolumeResponse{}, p.runOnNode(ctx,
		`mountpoint "$1"; mkdir -p "$2"; mountpoint -q "$2" || mount -o "$3" "$1" "$2"`,
		p.disks.Store.MountPoint(p.node, r.GetVolumeId()), r.GetTargetPath(), options)
}

func (p *plugin) NodeUnpublishVolume(
	ctx context.Context, r *pb.NodeUnpublishVolumeRequest,
) (*pb.NodeUnpublishVolumeResponse, error) {
	return &pb.NodeUnpublishVolumeResponse{}, p.runOnNode(ctx,
		`! mountpoint -q "$1" || umount "$1"; rm -df "$1"`, r.GetTargetPath())
}

// runOnNode runs a script in the node's mount namespace, so that its mounts vanish when the node loses power.
func (p *plugin) runOnNode(ctx context.Context, script string, args ...string) error {
	kubelet, running := p.processes.Find(p.node + "-kubelet")
	if !running {
		return fmt.Errorf("the kubelet of %s is not running", p.node)
	}
	return command.Run(ctx, append([]string{
		"nsenter", "--mount", "--target", strconv.Itoa(kubelet.PID), "sh", "-ec", script, "sh",
	}, args...)...)
}
