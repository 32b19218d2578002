package observe

import (
	"context"
	"errors"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/backups"
)

type countingReader struct {
	client.Reader
	requests int
}

func (c *countingReader) Get(ctx context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	c.requests++
	return c.Reader.Get(ctx, key, o)
}

func (c *countingReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	c.requests++
	return c.Reader.List(ctx, list, opts...)
}

func TestCache_OnlyChangesCostRequests(t *testing.T) {
	ctx, a := t.Context(), shopArchive()
	a.Spec.Encryption = &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: "key"}}
	a.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: "True", ObservedGeneration: a.Generation}}
	named := metav1.ObjectMeta{Namespace: a.Namespace, Name: "key", Labels: map[string]string{
		jobs.LabelArchive: a.Name, metadata.ComponentLabel: jobs.ComponentArchiveKeeper,
	}}
	secret := &corev1.Secret{ObjectMeta: named, Data: map[string][]byte{"identity": []byte("one")}}
	api := fake.NewFakeClient()
	live := &countingReader{Reader: api}
	o := Observer{Client: api, Cache: api, Live: live, Memory: &Memory{}}
	check := func(after string, err error, requests, keys int) {
		t.Helper()
		seen := &backups.Archive{Object: a}
		live.requests = 0
		err = errors.Join(err, o.readSecrets(ctx, seen), o.readPodsAndJobs(ctx, seen))
		if err != nil || live.requests != requests || len(seen.Secrets.KeyIDs) != keys || (seen.Secrets.Problem != nil) != (keys == 0) {
			t.Errorf("after %s: %d requests and %d keys (%v, %v), want %d and %d", after, live.requests, len(seen.Secrets.KeyIDs),
				seen.Secrets.Problem, err, requests, keys)
		}
	}
	check("the start", api.Create(ctx, secret), 1, 1)
	check("no change", nil, 0, 1)
	secret.Data["identity"] = []byte("one\ntwo")
	check("a new key", api.Update(ctx, secret), 1, 2)
	check("a new Job", api.Create(ctx, &batchv1.Job{ObjectMeta: named}), 1, 2)
	check("the Secret's deletion", api.Delete(ctx, secret), 2, 0)
}
