package sim

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func (c operatorClient) Status() client.SubResourceWriter { return statusWriter{c: c} }

// SubResource is "resize" of a Pod.
func (c operatorClient) SubResource(name string) client.SubResourceClient {
	if name != "resize" {
		panic("subresource " + name)
	}
	return resizer{c: c}
}

type resizer struct {
	client.SubResourceClient
	c operatorClient
}

func (r resizer) Update(_ context.Context, obj client.Object, _ ...client.SubResourceUpdateOption) error {
	return r.c.write("resize", obj, func() error { return r.resize(obj) })
}

func (r resizer) Patch(
	_ context.Context, obj client.Object, patch client.Patch, opts ...client.SubResourcePatchOption,
) error {
	data, err := patch.Data(obj)
	if err != nil {
		return fmt.Errorf("encode the patch: %w", err)
	}
	if slices.Contains(opts, client.SubResourcePatchOption(client.DryRunAll)) {
		return r.c.world.store.patch(obj, data, r.admit)
	}
	return r.c.write("resize", obj, func() error { return r.c.world.store.patch(obj, data, r.resize) })
}

func (r resizer) admit(obj client.Object) error {
	pod, isPod := obj.(*corev1.Pod)
	if !isPod {
		return fmt.Errorf("resize of a %s", kindOf(obj))
	}
	return meets(r.c.world.obstacles.resizeAdmission, pod)
}

func (r resizer) resize(obj client.Object) error {
	if err := r.admit(obj); err != nil {
		return err
	}
	pod, _ := obj.(*corev1.Pod)
	r.c.world.kube.checkResize(pod)
	return r.c.world.store.resize(pod)
}

type statusWriter struct {
	client.SubResourceWriter
	c operatorClient
}

func (w statusWriter) Update(_ context.Context, obj client.Object, _ ...client.SubResourceUpdateOption) error {
	return w.c.write("update status of", obj, func() error {
		before := w.c.world.cluster()
		err := w.c.world.store.update(obj, true)
		if err == nil {
			w.c.world.recordStatus(obj)
		}
		if err == nil && kindOf(obj) == "EtcdCluster" {
			w.c.world.checkStatus(w.c.op, before, w.c.world.cluster())
		}
		return err
	})
}
