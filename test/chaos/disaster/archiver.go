package disaster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

func (s *site) archiver(ctx context.Context) (*corev1.Pod, error) {
	var pods corev1.PodList
	err := s.Client.List(ctx, &pods, client.InNamespace(s.key.Namespace),
		client.MatchingLabels{metadata.ComponentLabel: jobs.ComponentArchiver})
	if err != nil || len(pods.Items) != 1 || pods.Items[0].Status.PodIP == "" {
		return nil, errors.Join(errors.New("there is no single running archiver"), err)
	}
	return &pods.Items[0], nil
}

// archived waits until the archiver has stored all writes so far.
func archived(ctx context.Context, s *site) (err error) {
	s.held = len(s.record)
	if _, s.revision, err = s.read(ctx, first); err != nil {
		return err
	}
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
		stored, err := s.storedRevision(ctx)
		if err == nil && stored < s.revision {
			return fmt.Errorf("the archive is at revision %d of %d", stored, s.revision)
		}
		return err
	})
}

func (s *site) storedRevision(ctx context.Context) (int64, error) {
	pod, err := s.archiver(ctx)
	if err != nil {
		return 0, err
	}
	address := net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(jobs.ArchiverPort))
	direct := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := direct.Get("http://" + address + "/report")
	if err != nil {
		return 0, err
	}
	var report struct{ Revision int64 }
	err = json.NewDecoder(response.Body).Decode(&report)
	return report.Revision, errors.Join(err, response.Body.Close())
}

// unarchived takes steps while the archiver is frozen, and then deletes its Pod, so only the volumes have the writes.
func unarchived(steps ...step) step {
	return func(ctx context.Context, s *site) error {
		pod, err := s.archiver(ctx)
		if err != nil {
			return err
		}
		_, err = framework.Freeze(pod, "quorate-archive")
		for i := 0; i < len(steps) && err == nil; i++ {
			err = steps[i](ctx, s)
		}
		return errors.Join(err, s.Client.Delete(ctx, pod, client.GracePeriodSeconds(1)))
	}
}
