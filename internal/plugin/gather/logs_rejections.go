package gather

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// glanceLines is how much of each log a status reads, and logInterval how often a live view reads it again.
	glanceLines = 1000
	logInterval = 15 * time.Second
	// longestLine has room for a line that quotes a large request.
	longestLine = 16 << 20

	// etcd has no metric for a failed handshake (server/embed/config_logging.go), and only its log names the user of a
	// failed login (server/etcdserver/v3_server.go).
	handshakeFailed = "rejected connection on client endpoint"
	loginFailed     = "invalid authentication was requested"
)

// loggedRejections are the rejections in a member's log, and when it was read.
type loggedRejections struct {
	list []view.Rejection
	read time.Time
}

// Rejections returns the failed TLS handshakes and logins in the last lines of the members' logs.
func (s *Reader) Rejections(
	ctx context.Context, pods []corev1.Pod, since time.Duration, lines int64,
) ([]view.Rejection, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	options := &corev1.PodLogOptions{
		Container: member.EtcdContainer, Timestamps: true, SinceSeconds: new(int64(since.Seconds())), TailLines: &lines,
	}
	lists, err := FromMembers(pods, func(pod *corev1.Pod) ([]view.Rejection, error) {
		return s.rejectionsOf(ctx, pod, options)
	})
	return view.GroupRejections(slices.Concat(lists...)), err
}

func (s *Reader) rejectionsOf(ctx context.Context, pod *corev1.Pod, o *corev1.PodLogOptions) ([]view.Rejection, error) {
	s.mu.Lock()
	known := s.rejections[pod.UID]
	s.mu.Unlock()
	if time.Since(known.read) < logInterval {
		return known.list, nil
	}
	log, err := s.LogStream(ctx, pod, o)
	if err != nil {
		return nil, err
	}
	defer func() { _ = log.Close() }() // it was only read
	list, err := parseRejections(log)
	if err != nil {
		return nil, fmt.Errorf("read the log of %s: %w", pod.Name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rejections[pod.UID] = loggedRejections{list: list, read: time.Now()}
	return list, nil
}

// parseRejections reads a log whose lines begin with the kubelet's timestamps.
func parseRejections(log io.Reader) ([]view.Rejection, error) {
	var list []view.Rejection
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, longestLine)
	for lines.Scan() {
		if r, found := rejectionIn(lines.Text()); found {
			list = append(list, r)
		}
	}
	return view.GroupRejections(list), lines.Err()
}

func rejectionIn(line string) (view.Rejection, bool) {
	stamp, text, _ := strings.Cut(line, " ")
	at, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		return view.Rejection{}, false
	}
	entry := etcdlog.Parse(text)
	message, cause := entry.Get("msg"), entry.Get("error")
	r := view.Rejection{User: entry.Get("user"), Count: 1, Last: at}
	r.Address, _, _ = net.SplitHostPort(entry.Get("remote-addr")) // a login has none
	// These details differ from line to line, or add nothing.
	r.Error, _, _ = strings.Cut(strings.TrimPrefix(cause, "tls: failed to verify certificate: "), ": current time")
	r.Error, _, _ = strings.Cut(r.Error, " (possibly because")
	// Without an error of TLS itself, the client only hung up, as the health check of a load balancer does.
	return r, message == loginFailed || (message == handshakeFailed && strings.Contains(cause, "tls: "))
}
