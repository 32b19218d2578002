package scenario

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/framework"
)

const (
	archiveInterval = 3 * time.Second
	// destination is a volume, so that a power loss hits the archive, too.
	destination = `{"volume": {"claimName": "` + cluster.Name + `"}}`
)

func (s *scenario) createArchive(ctx context.Context) error {
	return errors.Join(
		s.create(ctx, &corev1.PersistentVolumeClaim{}, fmt.Sprintf(`{"storageClassName": %q,
			"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}`, s.plan.storageClass())),
		s.create(ctx, &v1alpha1.EtcdArchive{},
			fmt.Sprintf(`{"clusterName": %q, "interval": %q, "destination": %s}`, cluster.Name, archiveInterval, destination)),
	)
}

// disaster ends the archiver while the clients write, without a chance to store the rest. That closes the chapter.
func (s *scenario) disaster(ctx context.Context) error {
	var pod *corev1.Pod
	var archiver *os.Process
	if err := cluster.Retry(ctx, stepLimit, func(ctx context.Context) (err error) {
		pod, archiver, err = s.workingArchiver(ctx)
		return err
	}); err != nil {
		return fmt.Errorf("the EtcdArchive: %w", err)
	}
	cluster.Sleep(ctx, 2*archiveInterval)
	s.restored = &history.Restore{Disaster: s.Now(), Interval: archiveInterval}
	s.replaces = ptr.Deref(s.Objects().Cluster.Status.ClusterID, "")
	// It stands still until its Pod is being deleted: the kubelet would start a killed one again.
	return errors.Join(
		archiver.Signal(syscall.SIGSTOP),
		s.Client.Delete(ctx, s.named(&v1alpha1.EtcdArchive{})),
		s.awaitDeletion(ctx, pod),
		s.endChapter(ctx, history.Look.Voters),
		archiver.Kill(),
	)
}

func (s *scenario) workingArchiver(ctx context.Context) (*corev1.Pod, *os.Process, error) {
	var archive v1alpha1.EtcdArchive
	var pods corev1.PodList
	err := errors.Join(s.Client.Get(ctx, s.Key(cluster.Name), &archive),
		s.Client.List(ctx, &pods, client.InNamespace(s.Namespace), client.HasLabels{jobs.LabelArchive}))
	if err != nil {
		return nil, nil, err
	}
	for _, pod := range pods.Items {
		if pod.Spec.RestartPolicy == corev1.RestartPolicyAlways && framework.PodReady(&pod) { // not a rehearsal
			process, err := framework.Process(&pod, "quorate-archive")
			return &pod, process, errors.Join(err, requireTrue(archive.Status.Conditions, v1alpha1.ConditionArchiving))
		}
	}
	return nil, nil, errors.New("no archiver is ready")
}

func (s *scenario) awaitDeletion(ctx context.Context, pod *corev1.Pod) error {
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
		err := s.Client.Get(ctx, s.Key(pod.Name), pod)
		if err == nil && pod.DeletionTimestamp == nil {
			return fmt.Errorf("the Pod %s is not being deleted", pod.Name)
		}
		return client.IgnoreNotFound(err)
	})
}

func (s *scenario) restore(ctx context.Context) error {
	return edit(fmt.Sprintf(`{"restore": {"replaces": %q, "leasedKeys": "Restore",
		"from": {"archive": {"folder": "%s/%s", "destination": %s}}}}`,
		s.replaces, s.Namespace, cluster.Name, destination))(s, ctx)
}

// useRestored starts the clients as soon as the first member of the restored cluster serves.
func (s *scenario) useRestored(ctx context.Context) error {
	former := func(m history.Member) bool { return m.ID == s.before.Member(m.Name).ID }
	if err := s.noMember("belongs to the replaced cluster", former); err != nil {
		return err
	}
	if err := s.beginChapter(ctx); err != nil {
		return err
	}
	s.restored.Revision, s.restored.Keys = s.traffic.Start.Revision, s.traffic.Start.Range.KVs
	return nil
}
