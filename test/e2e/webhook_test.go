//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/audit"
)

func TestWebhook_RewrittenImagesAccepted(t *testing.T) {
	t.Parallel()
	const mirror = "registry.invalid/etcd"
	w := newWorld(t)
	w.rewriteImages(func(_, image string) string {
		return strings.Replace(image, mirror, member.DefaultImageRepository, 1)
	})
	// Only the webhook makes it an image that the nodes have.
	c := w.create("demo", spec(3, version(releases.Etcd36), repository(mirror)))
	c.ready()
	w.atRest()
	stops, before, ids := c.stops(), c.incarnations(), c.ids()
	writing := c.write()
	c.edit(version(releases.Etcd37))
	c.runs(releases.Etcd37)
	w.atRest()
	c.remade(before, false, true)
	c.rolled(stops, 1)
	c.sameMembers(ids)
	writing.nothingLost()
	writing.gapAtMost(tolerable)
}

func TestWebhook_KeepingOldImageCausesNoLoop(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.rewriteImages(func(before, image string) string { return cmp.Or(before, image) })
	c := w.create("demo", spec(1, version(releases.Etcd36)))
	c.ready()
	before := c.incarnations()
	edited := time.Now()
	c.edit(version(releases.Etcd37))
	c.eventually("waiting until the operator has tried", settle, func(context.Context) string {
		if !slices.ContainsFunc(w.writes(edited), func(q audit.Request) bool { return q.Resource == "pods" }) {
			return "it has written to no Pod"
		}
		return ""
	})
	w.atRest()
	c.await("waiting until no restart is pending", func(obj *v1alpha1.EtcdCluster) string {
		if m := obj.Status.Members[0]; m.Health != v1alpha1.HealthHealthy {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	c.remade(before, false, false)
}

// rewriteImages serves a webhook that changes the images of every Pod that is created or updated in the namespace. For
// a new container, the former image is empty.
func (w *world) rewriteImages(rewrite func(before, image string) string) {
	w.t.Helper()
	w.localOnly() // its API server runs on this machine
	var asked atomic.Bool
	server := httptest.NewTLSServer(http.HandlerFunc(func(to http.ResponseWriter, from *http.Request) {
		asked.Store(true)
		var review admissionv1.AdmissionReview
		err := json.NewDecoder(from.Body).Decode(&review)
		if err == nil {
			review.Response, err = rewritten(review.Request, rewrite)
		}
		if err == nil {
			err = json.NewEncoder(to).Encode(review)
		}
		if err != nil {
			http.Error(to, err.Error(), http.StatusBadRequest)
		}
	}))
	w.t.Cleanup(server.Close)
	webhook := w.webhookForPods(server)
	w.must(w.Client.Create(w.ctx, webhook))
	w.atLast("remove the webhook", func(ctx context.Context) error { return w.Client.Delete(ctx, webhook) })
	w.eventually("waiting until the API server calls the webhook", settle, func(ctx context.Context) string {
		// Pod Security rejects the Pod after the webhook is called.
		_, err := w.Run(ctx, w.Kubectl("-n", w.namespace, "run", "trial", "--image=trial", "--dry-run=server")...)
		if !asked.Load() {
			return fmt.Sprintf("the webhook was not called (%v)", err)
		}
		return ""
	})
}

// webhookForPods registers this server as a webhook for the Pods of the namespace.
func (w *world) webhookForPods(server *httptest.Server) *admissionregistrationv1.MutatingWebhookConfiguration {
	return &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: w.namespace,
		Webhooks: []admissionregistrationv1.MutatingWebhook{{
			Name: "images.example.com", AdmissionReviewVersions: []string{"v1"},
			ClientConfig: admissionregistrationv1.WebhookClientConfig{
				URL:      &server.URL,
				CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
			},
			NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: w.namespace}},
			Rules: []admissionregistrationv1.RuleWithOperations{{
				Operations: []admissionregistrationv1.OperationType{
					admissionregistrationv1.Create, admissionregistrationv1.Update,
				},
				APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"},
			}},
			SideEffects: new(admissionregistrationv1.SideEffectClassNone),
		}},
	}
}

// rewritten returns the admission response that replaces the Pod's images.
func rewritten(
	r *admissionv1.AdmissionRequest, rewrite func(before, image string) string,
) (*admissionv1.AdmissionResponse, error) {
	var before, pod corev1.Pod
	if r.Operation == admissionv1.Update {
		if err := json.Unmarshal(r.OldObject.Raw, &before); err != nil {
			return nil, err
		}
	}
	if err := json.Unmarshal(r.Object.Raw, &pod); err != nil {
		return nil, err
	}
	patch := []map[string]string{}
	for i, container := range pod.Spec.Containers {
		old := ""
		if i < len(before.Spec.Containers) {
			old = before.Spec.Containers[i].Image
		}
		patch = append(patch, map[string]string{
			"op": "replace", "path": fmt.Sprintf("/spec/containers/%d/image", i), "value": rewrite(old, container.Image),
		})
	}
	encoded, err := json.Marshal(patch)
	return &admissionv1.AdmissionResponse{
		UID: r.UID, Allowed: true, Patch: encoded, PatchType: new(admissionv1.PatchTypeJSONPatch),
	}, err
}
