package observe

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// explainUnissuedCertificates asks cert-manager why a certificate is missing, unusable or not renewed. It reads live,
// because the operator does not watch kinds that may not be installed. The answer only improves a message, so errors
// are ignored.
func (o *Observer) explainUnissuedCertificates(ctx context.Context, c *state.Cluster) {
	if c.TLS == nil || metadata.TLSMode(c.Object) != v1alpha1.TLSCertManager {
		return
	}
	for name, cert := range c.TLS.Certificates {
		source := cert.External
		due := cert.Exists && c.Now.After(cert.RenewAt)
		if source == nil || (source.Problem == "" && !due) {
			continue
		}
		source.NotIssued = o.whyNotIssued(ctx, c, certs.CertManagerCertificate(c.Object, name, cert.Wanted))
		if source.Problem != "" && source.NotIssued != "" {
			source.Problem += " (" + source.NotIssued + ")"
		}
	}
}

// whyNotIssued returns cert-manager's explanation of why a certificate is not issued. It prefers the current
// CertificateRequest, because only that names an issuer that is missing or not ready. The request's name is the
// Certificate's name plus the next revision (cert-manager pkg/controller/certificates/requestmanager).
func (o *Observer) whyNotIssued(ctx context.Context, c *state.Cluster, wanted *unstructured.Unstructured) string {
	certificate, request := &unstructured.Unstructured{}, &unstructured.Unstructured{}
	certificate.SetGroupVersionKind(wanted.GroupVersionKind())
	request.SetGroupVersionKind(wanted.GroupVersionKind().GroupVersion().WithKind("CertificateRequest"))
	if getObject(ctx, o.Live, c, wanted.GetName(), certificate) != nil {
		return ""
	}
	revision, _, _ := unstructured.NestedInt64(certificate.Object, "status", "revision")
	if getObject(ctx, o.Live, c, fmt.Sprintf("%s-%d", wanted.GetName(), revision+1), request) == nil {
		why := cmp.Or(conditionMessageIfStatus(request, "Denied", metav1.ConditionTrue),
			conditionMessageIfStatus(request, "Ready", metav1.ConditionFalse))
		if conditionMessageIfStatus(request, "Approved", metav1.ConditionTrue) == "" {
			why = cmp.Or(why, "it has not been approved")
		}
		if why != "" {
			return "CertificateRequest " + request.GetName() + ": " + why
		}
	}
	why := cmp.Or(conditionMessageIfStatus(certificate, "Issuing", metav1.ConditionFalse),
		conditionMessageIfStatus(certificate, "Ready", metav1.ConditionFalse))
	if why == "" {
		return ""
	}
	return "Certificate " + certificate.GetName() + ": " + why
}

// conditionMessageIfStatus returns the message of a condition in one line, or else its type; empty unless it has that
// status.
func conditionMessageIfStatus(obj *unstructured.Unstructured, kind string, status metav1.ConditionStatus) string {
	conditions, _, _ := unstructured.NestedSlice(obj.Object, "status", "conditions")
	for _, item := range conditions {
		if cond, _ := item.(map[string]any); cond["type"] == kind && cond["status"] == string(status) {
			message, _ := cond["message"].(string)
			return cmp.Or(strings.TrimRight(strings.Join(strings.Fields(message), " "), "."), kind)
		}
	}
	return ""
}
