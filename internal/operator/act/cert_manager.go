package act

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/owned"
	"github.com/quorate/quorate/internal/operator/steps"
)

// issuedFor is the annotation by which cert-manager names the Certificate that a Secret was issued for.
const issuedFor = "cert-manager.io/certificate-name"

const errNoCertManager = conflictError("cert-manager is not installed: install it, or choose another tls.mode")

// recheckInterval is the time between checks for changes to the Certificate objects. The operator does not watch them,
// and each check reads four of them from the API server, which adds up with many clusters.
const recheckInterval = 5 * time.Minute

// certificateRequests are the inputs of a cluster's Certificate objects when they last matched the desired state.
type certificateRequests struct {
	at         time.Time
	generation int64
	wanted     map[state.CertificateName]pki.Request
	issued     map[state.CertificateName]string // fingerprints
}

// requestCertificates keeps the Certificate objects of cert-manager as desired.
func (e *Executor) requestCertificates(ctx context.Context, c *state.Cluster, _ steps.RequestCertificates) error {
	w, mem := e.writer(c), e.memoryOf(c)
	now := certificateRequests{at: c.Now, generation: c.Object.Generation,
		wanted: map[state.CertificateName]pki.Request{}, issued: map[state.CertificateName]string{}}
	settled := true
	for name, cert := range c.TLS.Certificates {
		s := ptr.Deref(cert.External, state.ExternalCertificate{Problem: "not issued yet"})
		now.wanted[name], now.issued[name] = cert.Wanted, s.Fingerprint
		settled = settled && s.Problem == ""
	}
	last := mem.certificates
	if held := c.Now.Sub(last.at) < recheckInterval; settled && held && last.generation == now.generation &&
		reflect.DeepEqual(last.wanted, now.wanted) && maps.Equal(last.issued, now.issued) {
		return nil
	}
	for _, name := range state.CertificateNames() {
		if err := requestCertificate(ctx, w, c, name); err != nil {
			return err
		}
	}
	mem.certificates = now
	return nil
}

// requestCertificate creates or updates one cert-manager Certificate. It reads the Certificate live, because the
// operator does not watch kinds that may not be installed.
func requestCertificate(ctx context.Context, w *writer, c *state.Cluster, name state.CertificateName) error {
	cert := c.TLS.Certificates[name]
	desired := certs.CertManagerCertificate(w.cluster, name, cert.Wanted)
	seen := &unstructured.Unstructured{}
	seen.SetGroupVersionKind(desired.GroupVersionKind())
	err := w.live.Get(ctx, client.ObjectKeyFromObject(desired), seen)
	switch {
	case meta.IsNoMatchError(err):
		return errNoCertManager
	case apierrors.IsNotFound(err):
		owned.Record(desired)
		err := w.Create(ctx, desired)
		if apierrors.IsNotFound(err) {
			return errNoCertManager // its kinds were removed while the operator ran, whose client remembers them
		}
		if err != nil {
			return fmt.Errorf("create %s: %w", kindAndName(desired), err)
		}
		return setIssuedSecretOwner(ctx, w, desired)
	case err != nil:
		return fmt.Errorf("read %s: %w", kindAndName(desired), err)
	case seen.GetLabels()[metadata.LabelCluster] != w.cluster.Name,
		metav1.GetControllerOf(seen) != nil && !metav1.IsControlledBy(seen, w.cluster):
		return ownershipConflictError(kindAndName(desired))
	}
	cert.Wanted.Lifetime = certs.IssuedLifetime(cert, seen, c.Now)
	desired = certs.CertManagerCertificate(w.cluster, name, cert.Wanted)
	owned.Record(desired)
	if err := w.checkAdoptionIsSafe(ctx, seen); err != nil {
		return err
	}
	if _, err := w.reconciler.Keep(seen, desired, w.optimisticWriteFunc(ctx)); err != nil {
		return err
	}
	return setIssuedSecretOwner(ctx, w, seen)
}

// setIssuedSecretOwner makes the Certificate an owner of the Secret that cert-manager issued, so that Kubernetes
// deletes the Secret with the Certificate, and so with the cluster. cert-manager itself leaves the Secret behind, with
// its private key, unless --enable-certificate-owner-ref is set. It leaves owners alone that others have named
// (cert-manager internal/controller/certificates/policies/checks.go).
func setIssuedSecretOwner(ctx context.Context, w *writer, certificate *unstructured.Unstructured) error {
	name, _, _ := unstructured.NestedString(certificate.Object, "spec", "secretName")
	s := &corev1.Secret{}
	err := w.Get(ctx, clientKey(w.cluster.Namespace, name), s)
	switch isOwner := func(o metav1.OwnerReference) bool { return o.UID == certificate.GetUID() }; {
	case apierrors.IsNotFound(err):
		return nil // it is not issued yet
	case err != nil:
		return fmt.Errorf("read Secret %s: %w", name, err)
	case s.Annotations[issuedFor] != certificate.GetName(), slices.ContainsFunc(s.OwnerReferences, isOwner):
		return nil
	}
	s.OwnerReferences = append(s.OwnerReferences, metav1.OwnerReference{
		APIVersion: certificate.GetAPIVersion(), Kind: certificate.GetKind(), Name: certificate.GetName(),
		UID: certificate.GetUID(),
	})
	return w.update(ctx, s)
}
