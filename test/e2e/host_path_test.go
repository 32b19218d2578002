//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// A hostPath volume, as kind and minikube provide, ignores fsGroup. This one belongs to root at first.
func TestHostPath_NotWritableIsFixedAsAdvised(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	w.kubectl("label", "--overwrite", "namespace", w.namespace, "pod-security.kubernetes.io/enforce=baseline")
	dir, err := os.MkdirTemp(w.Dir(), "disk-")
	w.must(err)
	w.must(os.Chmod(dir, 0o755))
	w.atLast("delete the volume", func(ctx context.Context) error {
		_, err := w.Run(ctx, w.Kubectl("delete", "pv", "--wait=false", w.namespace)...)
		return err
	})
	w.applyText(fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s}, spec: {
  storageClassName: %[1]s, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: %s}}}`, w.namespace, dir))
	c := w.create("demo", spec(1, storageClass(w.namespace)))
	c.advises(reasons.VolumeNotWritable, "user 65532")
	_, err = w.Run(w.ctx, "chown", "-R", "65532", dir)
	w.must(err)
	c.ready()
	ids, written := c.ids(), c.fill()
	runAs := func(user string) {
		w.kubectl("patch", "etcdclusters.quorate.dev", "demo", "--type=merge", "-p",
			`{"spec":{"podTemplate":{"spec":{"securityContext":`+user+`}}}}`)
	}

	runAs(`{"runAsUser":0,"runAsNonRoot":false}`)
	c.advises(reasons.VolumeNotWritable, "user 0")
	// The member returns with the last template that worked, and the advice stays.
	c.condition(v1alpha1.ConditionAvailable, "True", v1alpha1.ReasonSingleMember)
	c.advises(reasons.VolumeNotWritable, "user 0")
	runAs("null")
	c.ready()
	c.sameMembers(ids)
	c.holds(written)
}
