// Package crd checks which of the operator's CustomResourceDefinitions are installed.
package crd

import (
	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Installed reports whether the API server knows one of the operator's kinds. Upgrading only the operator does not
// install new CRDs.
func Installed(mgr ctrl.Manager, kind string) bool {
	version := v1alpha1.GroupVersion
	_, err := mgr.GetRESTMapper().RESTMapping(version.WithKind(kind).GroupKind(), version.Version)
	if meta.IsNoMatchError(err) {
		mgr.GetLogger().Info("A CRD is missing: install it, then restart the operator", "kind", kind)
		return false
	}
	return true
}
