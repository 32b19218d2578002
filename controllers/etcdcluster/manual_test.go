package etcdcluster

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/pages"
)

func TestStatus_LinksToRunbookAndIsWrittenOnce(t *testing.T) {
	t.Parallel()
	r := newRecorded(t, filepath.Join("testdata", "release-2026-11"))
	r.reconciler.Manual = pages.Of("v0.2.0")
	obj := r.cluster()
	obj.Spec.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "data-dir", Value: "/tmp"}}}
	if err := r.api.Update(t.Context(), obj); err != nil {
		t.Fatal(err)
	}
	r.reconcile(3)
	written := r.cluster().ResourceVersion
	for _, message := range r.told() {
		if !strings.HasSuffix(message, "; see https://github.com/quorate/quorate/blob/v0.2.0/docs/runbooks/stuck-change.md#invalidspec") {
			t.Errorf("the message does not end with the page: %s", message)
		}
	}
	if r.reconcile(3); r.cluster().ResourceVersion != written {
		t.Error("the same status was written again")
	}
}
