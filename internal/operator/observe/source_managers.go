package observe

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// findManagingTools finds the tools, such as Helm, that manage the Services of the etcd that is taken over, and which
// of their other objects the cluster needs. This is only for warnings, so an unreadable object, such as a StorageClass
// in namespaced mode, counts as unmanaged.
func (s *takeoverSourceReader) findManagingTools(ctx context.Context) {
	found, namespace := s.c.Source, s.c.Object.Namespace
	managerOf := func(namespace, name string, into client.Object) string {
		err := s.live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
		if err != nil || into.GetLabels()[metadata.LabelCluster] == s.c.Object.Name {
			return ""
		}
		return metadata.ManagerOf(into).Name
	}
	for _, alias := range certs.Aliases(s.c.Object) {
		if by := managerOf(namespace, alias, &corev1.Service{}); by != "" {
			found.Services = append(found.Services, state.ToolManagedObject{Object: "Service " + alias, By: by})
		}
	}
	if len(found.Services) == 0 {
		return
	}
	need := func(object, by string) {
		if slices.ContainsFunc(found.Services, func(svc state.ToolManagedObject) bool { return svc.By == by }) {
			found.Needs = append(found.Needs, state.ToolManagedObject{Object: object, By: by})
		}
	}
	if v := s.r.Volume; v != nil && v.ActualStorageClass != "" {
		need("StorageClass "+v.ActualStorageClass, managerOf("", v.ActualStorageClass, &storagev1.StorageClass{}))
	}
	for _, name := range s.secretNamesInSpec() {
		need("Secret "+name, managerOf(namespace, name, &corev1.Secret{}))
	}
}

// secretNamesInSpec are the Secrets that the spec names.
func (s *takeoverSourceReader) secretNamesInSpec() []string {
	names := certs.SourceSecretNames(s.c.Object)
	if image := s.c.Object.Spec.Image; image != nil {
		for _, secret := range image.PullSecrets {
			names = append(names, secret.Name)
		}
	}
	if ref := s.r.Restore.Adopt.ClientSecret; ref != nil {
		names = append(names, ref.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
