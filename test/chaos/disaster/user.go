package disaster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

const vault = "vault"

const manifests = `---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: store},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 4Gi}}}}
---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdCluster, metadata: {name: %[1]s},
 spec: {replicas: %[3]d, version: %[2]q, storage: {size: 150Mi, maxSize: 2Gi}}}
---
{apiVersion: quorate.dev/v1alpha1, kind: EtcdArchive, metadata: {name: vault},
 spec: {clusterName: %[1]s, %[4]s, encryption: {identitySecret: {name: keys}},
	destination: {volume: {claimName: store}}}}
`

func (s *site) kubectl(ctx context.Context, args ...string) error {
	_, err := s.Run(ctx, s.Kubectl(append([]string{"--namespace", s.key.Namespace}, args...)...)...)
	return err
}

func (s *site) create(ctx context.Context) error {
	mode := map[bool]string{true: `snapshots: {schedule: "0 0 29 2 *"}`, false: "interval: 1s"}[s.snapshots]
	text := fmt.Appendf(nil, manifests, s.key.Name, versions[s.minor], s.replicas, mode)
	file, err := filepath.Abs(filepath.Join(s.dir, "manifests.yaml"))
	if err := errors.Join(err, os.WriteFile(file, text, 0o644),
		s.CreateNamespace(ctx, s.key.Namespace), addKey(ctx, s), s.kubectl(ctx, "create", "--filename", file)); err != nil {
		return err
	}
	return s.await(ctx, framework.Ready)
}

// await waits until nothing is missing in the EtcdCluster.
func (s *site) await(ctx context.Context, missing func(*v1alpha1.EtcdCluster) string) error {
	return cluster.Retry(ctx, stepLimit, func(ctx context.Context) error {
		var c v1alpha1.EtcdCluster
		if err := s.Client.Get(ctx, s.key, &c); err != nil {
			return err
		}
		if why := missing(&c); why != "" {
			return errors.New(why)
		}
		return nil
	})
}

func (s *site) edit(ctx context.Context, change func(*v1alpha1.EtcdClusterSpec)) error {
	c := &v1alpha1.EtcdCluster{Namespace: s.key.Namespace, Name: s.key.Name}
	return s.Edit(ctx, c, func() { change(&c.Spec) })
}

// followStatus waits to be called, approves the proposed plan once, and returns its source when the cluster is Ready.
func (s *site) followStatus(ctx context.Context) (string, error) {
	var loss *v1alpha1.QuorumLossStatus
	if err := s.await(ctx, func(c *v1alpha1.EtcdCluster) string {
		called := meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionActionRequired)
		if loss = c.Status.QuorumLoss; !called || loss == nil || loss.Source == nil {
			return "no plan is proposed: " + framework.ShortStatus(c)
		}
		return ""
	}); err != nil {
		return "", err
	}
	consent := &v1alpha1.RecoverySpec{QuorumLossID: loss.ID}
	for _, m := range loss.Missing {
		consent.ConfirmMissing = append(consent.ConfirmMissing, m.Name)
	}
	if err := s.edit(ctx, func(spec *v1alpha1.EtcdClusterSpec) { spec.Recovery = consent }); err != nil {
		return "", err
	}
	return *loss.Source + " (" + ptr.Deref(loss.Sources[0].Checked, "") + ")", s.await(ctx, framework.Ready)
}

// deleteRetired deletes the old PVCs, except for a few that the user forgets. The next recovery must not prefer them.
func (s *site) deleteRetired(ctx context.Context) error {
	var pvcs corev1.PersistentVolumeClaimList
	err := s.Client.List(ctx, &pvcs, client.InNamespace(s.key.Namespace))
	for _, pvc := range pvcs.Items {
		if pvc.Annotations[metadata.AnnotationRetired] != "" && s.random.IntN(4) > 0 {
			err = errors.Join(err, client.IgnoreNotFound(s.Client.Delete(ctx, &pvc)))
		}
	}
	return err
}
