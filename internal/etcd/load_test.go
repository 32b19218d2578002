package etcd

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/usage"
)

func TestReadLoad(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `# TYPE etcd_disk_wal_fsync_duration_seconds histogram
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 1
etcd_disk_wal_fsync_duration_seconds_sum 1.5
etcd_disk_wal_fsync_duration_seconds_count 3
etcd_network_peer_received_bytes_total{From="b2"} 2
grpc_server_started_total{grpc_method="Put",grpc_service="etcdserverpb.KV"} 7
grpc_server_started_total{grpc_method="Watch",grpc_service="etcdserverpb.Watch"} 2
grpc_server_started_total{grpc_method="Status",grpc_service="etcdserverpb.Maintenance"} 30
grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV"} 6
etcd_network_snapshot_send_inflights_total{To="b2"} 1
etcd_server_id{server_id="a1"} 1
process_cpu_seconds_total 2.5
process_start_time_seconds 1.7e+09
`)
	}))
	defer server.Close()
	address := server.Listener.Addr().String()
	want := usage.Load{
		Process: 1.7e9, Fsyncs: usage.Timings{Count: 3, Seconds: 1.5}, Requests: 9, Open: 3,
		CPU: 2500 * time.Millisecond, Busy: true, Received: 2,
	}
	got, err := ReadLoad(t.Context(), address, 0xa1)
	if want.At = got.At; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
	if _, err := ReadLoad(t.Context(), address, 0xb2); !errors.Is(err, errNotTheMember) {
		t.Errorf("another member's metrics gave %v", err)
	}
}

func TestLoadReader_CollectsLateAnswer(t *testing.T) {
	answers := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-answers
		_, _ = io.WriteString(w, "etcd_server_id{server_id=\"1\"} 1\nprocess_start_time_seconds 7\n")
	}))
	defer server.Close()
	defer close(answers)
	var reader LoadReader
	read := func() (usage.Load, error) { return reader.Read(t.Context(), server.Listener.Addr().String(), 1) }
	load, err := read()
	if !errors.Is(err, errLoadPending) {
		t.Fatalf("before the answer: %v", err)
	}
	answers <- struct{}{}
	for errors.Is(err, errLoadPending) {
		time.Sleep(time.Millisecond)
		load, err = read()
	}
	if err != nil || load.Process != 7 {
		t.Errorf("after the answer: %+v (%v)", load, err)
	}
}
