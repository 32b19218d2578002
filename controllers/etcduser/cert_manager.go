package etcduser

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"reflect"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
)

const (
	// signingTime is how long cert-manager may take to sign before the status reports the delay.
	signingTime = 10 * time.Second
	// signingLimit is when a request is given up for a new one. cert-manager never tries a failed one again.
	signingLimit = 10 * time.Minute
)

// errNotSignedYet says that cert-manager is about to sign the certificate.
var errNotSignedYet = errors.New("not yet")

// pendingCertificateRequest is a CertificateRequest that waits for cert-manager. The private key is only in memory, so
// a restarted operator creates a new request.
type pendingCertificateRequest struct {
	request *unstructured.Unstructured
	want    pki.Request
	key     []byte
	since   time.Time
}

// +kubebuilder:rbac:groups=cert-manager.io,resources=certificaterequests,verbs=get;create;delete

// issueWithCertManager has the cluster's issuer sign a certificate. It returns errNotSignedYet until that is done.
func (r *Reconciler) issueWithCertManager(
	ctx context.Context, u *v1alpha1.EtcdUser, seen observation,
) (pki.Pair, error) {
	user, want := client.ObjectKeyFromObject(u).String(), wantedCertificate(u, seen.cluster)
	o := r.pendingRequests.Of(user)
	if o == nil {
		return pki.Pair{}, r.createCertificateRequest(ctx, u, seen)
	}
	err := r.Live.Get(ctx, client.ObjectKeyFromObject(o.request), o.request)
	encoded, _, _ := unstructured.NestedString(o.request.Object, "status", "certificate")
	switch waited := seen.now.Sub(o.since); {
	case apierrors.IsNotFound(err), waited > signingLimit, !reflect.DeepEqual(o.want, want):
		return pki.Pair{}, cmp.Or(r.deleteCertificateRequest(ctx, user), errNotSignedYet)
	case err != nil:
		return pki.Pair{}, fmt.Errorf("read the CertificateRequest: %w", err)
	case encoded == "" && waited < signingTime:
		return pki.Pair{}, errNotSignedYet
	case encoded == "":
		return pki.Pair{}, &reasons.AdvisedError{
			Err:    errors.New("cert-manager has not signed it"),
			Advice: reasons.DescribeCertificateRequest.With(o.request.GetNamespace(), o.request.GetName()),
		}
	}
	certificate, err := base64.StdEncoding.DecodeString(encoded)
	return pki.Pair{Cert: certificate, Key: o.key}, errors.Join(err, r.deleteCertificateRequest(ctx, user))
}

func (r *Reconciler) createCertificateRequest(ctx context.Context, u *v1alpha1.EtcdUser, seen observation) error {
	want := wantedCertificate(u, seen.cluster)
	signing, key, err := pki.SigningRequest(want)
	if err != nil {
		return err
	}
	asked := certs.UserCertificateRequest(seen.cluster, permissions.Name(u), want, signing)
	err = r.Client.Create(ctx, asked)
	if apierrors.IsAlreadyExists(err) && r.Live.Get(ctx, client.ObjectKeyFromObject(asked), asked) == nil &&
		metav1.IsControlledBy(asked, seen.cluster) { // its key went with a former operator
		return cmp.Or(client.IgnoreNotFound(r.Client.Delete(ctx, asked)), errNotSignedYet)
	}
	if err != nil {
		return fmt.Errorf("create a CertificateRequest: %w", err)
	}
	r.pendingRequests.Keep(client.ObjectKeyFromObject(u).String(),
		&pendingCertificateRequest{request: asked, want: want, key: key, since: seen.now})
	return errNotSignedYet
}

// deleteCertificateRequest deletes the user's CertificateRequest, if there is one.
func (r *Reconciler) deleteCertificateRequest(ctx context.Context, user string) error {
	if o := r.pendingRequests.Of(user); o != nil {
		if err := r.Client.Delete(ctx, o.request); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete the CertificateRequest: %w", err)
		}
		r.pendingRequests.Forget(user)
	}
	return nil
}
