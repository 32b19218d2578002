package fault

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
)

// The faults that no one heals. Their cures only clean up after the outcome is known.
var (
	ProcessFrozen = Kind{"process frozen", Member | Permanent, (*scene).pauseEtcd}
	DiskStuck     = Kind{"disk stuck", Member | Permanent, (*scene).freezeVolume}
	NodeGone      = Kind{"node gone", Member | Machine | Permanent, (*scene).killNode}
	PodStuck      = Kind{"Pod stuck", Member | Permanent, (*scene).holdPod}
	RegistryDown  = Kind{"registry down", Permanent, (*scene).useDeadRegistry}
	BucketDown    = Kind{"bucket down", Permanent, (*scene).restoreFromDeadBucket}
)

// PermanentKinds are all faults that no one heals.
func PermanentKinds() []Kind {
	return []Kind{
		ProcessFrozen, DiskStuck, NodeGone, PodStuck, RegistryDown, BucketDown, DiskSlow, LinkLossy, CPUThrottled,
	}
}

// killNode spares the leading operator's node, so that the fault measures the repair and not the operator's failover.
func (s *scene) killNode(ctx context.Context) error {
	operator, err := s.OperatorPod(ctx)
	if err != nil {
		return err
	}
	pods := append([]corev1.Pod{*s.pod}, s.Objects().Pods.Items...)
	i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Spec.NodeName != operator.Spec.NodeName })
	if i < 0 {
		return errors.New("all members run on the operator's node")
	}
	node := pods[i].Spec.NodeName
	s.hitNodes(node)
	s.cure(func(ctx context.Context) error { return s.Node(ctx, "start", node) })
	return s.kube(ctx, "node", "kill", node)
}

// holdPod deletes a Pod that has the finalizer of a controller that does not exist.
func (s *scene) holdPod(ctx context.Context) error {
	patch := func(ctx context.Context, metadata string) error {
		return s.Client.Patch(ctx, s.pod.DeepCopy(),
			client.RawPatch(types.StrategicMergePatchType, []byte(`{"metadata": `+metadata+`}`)))
	}
	s.cure(func(ctx context.Context) error {
		return client.IgnoreNotFound(patch(ctx, `{"$deleteFromPrimitiveList/finalizers": ["example.com/uninstalled"]}`))
	})
	if err := patch(ctx, `{"finalizers": ["example.com/uninstalled"]}`); err != nil {
		return err
	}
	return s.deletePod(ctx)
}

// useDeadRegistry moves the cluster to a registry on a closed port of the local Kubernetes' nodes.
func (s *scene) useDeadRegistry(ctx context.Context) error {
	revert := s.edit(`{"image": null}`)
	s.cure(revert)
	s.manual = []manualAction{{regexp.MustCompile(`(?i)(revert|correct) [^,]*spec\.image`), "revert spec.image", revert}}
	return s.edit(`{"image": {"repository": "127.0.0.1:5000/etcd"}}`)(ctx)
}

// restoreFromDeadBucket asks to replace the running cluster from object storage whose Service has no endpoints.
func (s *scene) restoreFromDeadBucket(ctx context.Context) error {
	id := s.Objects().Cluster.Status.ClusterID
	if id == nil {
		return errors.New("the status has no cluster ID")
	}
	named := metav1.ObjectMeta{Namespace: s.Namespace, Name: "s3"}
	for _, obj := range []client.Object{
		&corev1.Service{ObjectMeta: named, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 7070}}}},
		&corev1.Secret{ObjectMeta: named, StringData: map[string]string{
			"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test",
		}},
	} {
		if err := client.IgnoreAlreadyExists(s.Client.Create(ctx, obj)); err != nil {
			return err
		}
	}
	cancel := s.edit(`{"restore": null}`)
	s.cure(cancel)
	s.manual = []manualAction{{regexp.MustCompile(`(?i)remove spec\.restore`), "remove spec.restore", cancel}}
	return s.edit(fmt.Sprintf(`{"restore": {"replaces": %q, "leasedKeys": "Restore",
		"from": {"archive": {"folder": "shop/demo", "destination":
		{"s3": {"bucket": "backups", "region": "us-east-1", "endpoint": "http://s3.%s.svc:7070",
		"credentialsSecret": {"name": "s3"}}}}}}}`, *id, s.Namespace))(ctx)
}

// edit returns an action that merges JSON into the spec of the EtcdCluster.
func (s *scene) edit(spec string) func(context.Context) error {
	return func(ctx context.Context) error {
		obj := &v1alpha1.EtcdCluster{Namespace: s.Namespace, Name: cluster.Name}
		return s.Client.Patch(ctx, obj, client.RawPatch(types.MergePatchType, []byte(`{"spec": `+spec+`}`)),
			client.FieldValidation(metav1.FieldValidationStrict))
	}
}
