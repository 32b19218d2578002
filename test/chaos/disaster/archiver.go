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
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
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

// protected waits until the archive is Ready, as the manual asks after a restore or recovery, and nothing more. Only
// the event since the last backup has changed the data, so the archive must then have all writes.
func protected(ctx context.Context, s *site) error {
	s.held = len(s.record)
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
		a, err := s.archive(ctx)
		if err == nil && !meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionReady) {
			return fmt.Errorf("the archive is not Ready: %v",
				meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady))
		}
		return err
	})
}

func (s *site) archive(ctx context.Context) (*v1alpha1.EtcdArchive, error) {
	a := &v1alpha1.EtcdArchive{}
	return a, s.Client.Get(ctx, client.ObjectKey{Namespace: s.key.Namespace, Name: vault}, a)
}

// archived waits until the archive has all writes so far. It takes a snapshot for that, as the schedule would.
func archived(ctx context.Context, s *site) error {
	if err := protected(ctx, s); err != nil {
		return err
	}
	_, _, err := s.read(ctx, first)
	if s.snapshots && err == nil {
		err = s.kubectl(ctx, "create", "job", fmt.Sprint("snapshot-", s.revision),
			"--from=cronjob/"+jobs.ArchiveKeeperName(vault))
	}
	if err != nil {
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
	if s.snapshots {
		a, err := s.archive(ctx)
		return ptr.Deref(ptr.Deref(a.Status.NewestSnapshot, v1alpha1.ArchivedState{}).Revision, 0), err
	}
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
		if s.snapshots {
			return sequence(steps...)(ctx, s)
		}
		pod, err := s.archiver(ctx)
		if err != nil {
			return err
		}
		if _, err = framework.Freeze(pod, "quorate-archive"); err == nil {
			err = sequence(steps...)(ctx, s)
		}
		return errors.Join(err, s.Client.Delete(ctx, pod, client.GracePeriodSeconds(1)))
	}
}
