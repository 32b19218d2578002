package etcd

import (
	"context"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
)

// OpenWatch opens a stream with one watch. It uses the protocol directly, because the client's watcher resumes
// automatically, at a revision where etcd does not report that some changes are gone.
//
// Ask for fragments only if the events are large. etcd measures a fragment again after each event that it adds
// (v3rpc/watch.go, sendFragments). That takes a minute for 50,000 deletions, and continues after the watch has ended.
func OpenWatch(
	ctx context.Context, client etcdserverpb.WatchClient, watch *etcdserverpb.WatchCreateRequest, o ...grpc.CallOption,
) (etcdserverpb.Watch_WatchClient, error) {
	stream, err := client.Watch(ctx, o...)
	if err == nil {
		AddWatch(stream, watch)
	}
	return stream, err
}

// AddWatch asks for a watch. If the stream has ended, Send only says EOF, and the next Recv returns the cause.
func AddWatch(stream etcdserverpb.Watch_WatchClient, watch *etcdserverpb.WatchCreateRequest) {
	_ = stream.Send(&etcdserverpb.WatchRequest{
		RequestUnion: &etcdserverpb.WatchRequest_CreateRequest{CreateRequest: watch},
	})
}
