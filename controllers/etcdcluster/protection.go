package etcdcluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// protectionPoll is how long the result of a check of the admission policy is used, for all clusters.
	protectionPoll = 30 * time.Second
	// protectionTimeout bounds one check of the admission policy.
	protectionTimeout = 5 * time.Second
	// policyLabel identifies the bindings of the admission policies, because an overlay may rename them.
	policyLabel = "quorate.dev/policy"
)

// deletionPolicyCheck remembers whether the admission policies that enforce spec.deletionProtection (config/crd/policy)
// are installed. They are polled only while a cluster sets that field. A watch would keep an operator without that
// permission from starting.
type deletionPolicyCheck struct {
	mu      sync.Mutex
	checked time.Time
	missing bool
}

// problems reports a cluster that asks for deletion protection while nothing enforces it. If the policy cannot be read,
// the last result stands.
func (p *deletionPolicyCheck) problems(ctx context.Context, live client.Reader, c *state.Cluster) reasons.Problems {
	if !ptr.Deref(c.Object.Spec.DeletionProtection, false) || c.NamespaceDeleting {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.Now.Sub(p.checked) >= protectionPoll {
		p.checked = c.Now
		if enforced, err := isDeletionProtectionEnforced(ctx, live); err != nil {
			log.FromContext(ctx).Error(err, "Cannot check whether spec.deletionProtection is enforced")
		} else {
			p.missing = !enforced
		}
	}
	if !p.missing {
		return nil
	}
	return reasons.Problems{reasons.DeletionNotProtected.Problem()}
}

// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingadmissionpolicybindings,verbs=list
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=validatingadmissionpolicies,verbs=get

// isDeletionProtectionEnforced reports whether each admission policy for deletion protection exists, with a binding
// that denies requests.
func isDeletionProtectionEnforced(ctx context.Context, live client.Reader) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, protectionTimeout)
	defer cancel()
	var bindings admissionv1.ValidatingAdmissionPolicyBindingList
	if err := live.List(ctx, &bindings, client.HasLabels{policyLabel}); err != nil {
		return false, fmt.Errorf("list the ValidatingAdmissionPolicyBindings: %w", err)
	}
	enforced := sets.New[string]()
	for _, b := range bindings.Items {
		err := live.Get(ctx, client.ObjectKey{Name: b.Spec.PolicyName}, &admissionv1.ValidatingAdmissionPolicy{})
		if client.IgnoreNotFound(err) != nil {
			return false, fmt.Errorf("read the ValidatingAdmissionPolicy: %w", err)
		}
		if err == nil && slices.Contains(b.Spec.ValidationActions, admissionv1.Deny) {
			enforced.Insert(b.Labels[policyLabel])
		}
	}
	return enforced.HasAll("deletion-protection", "data-protection", "crd-deletion"), nil
}
