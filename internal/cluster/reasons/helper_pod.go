package reasons

import (
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// ForHelper adapts a problem, which may be nil, to a Pod of the cluster that is not a member. The causes are the same,
// but spec.helperPods fixes some of them, where a member's action would name spec.podTemplate.
func ForHelper(p *Problem, cluster string) *Problem {
	if p == nil || cluster == "" {
		return p
	}
	adapted := *p
	switch p.Cause {
	case LimitExceeded:
		adapted.Action = FitHelperPods.With(cluster, "LimitRange")
	case QuotaExceeded, QuotaNeedsResources:
		if resourceName.MatchString(p.Message) { // a quota on the number of Pods has no such fix
			adapted.Action = FitHelperPods.With(cluster, "ResourceQuota")
		}
	case PolicyViolated:
		adapted.Action = MakeHelperPodsComply.With(cluster)
	case NoRoom, NodeOutOfMemory:
		adapted.Action = SetHelperRequests.With(cluster)
	case OutOfMemory:
		if limit, err := resource.ParseQuantity(p.Subject); err == nil {
			limit.Add(limit)
			adapted.Action = RaiseHelperMemory.With(cluster, limit.String())
		}
	}
	if rest, found := strings.CutPrefix(p.Message, "etcd was OOM-killed"); found {
		adapted.Message = "the Pod was OOM-killed" + rest
	}
	return &adapted
}

// HelperError is the failure to create a Pod that is not a member. OfError advises accordingly.
type HelperError struct {
	Cluster string
	Err     error
}

func (e *HelperError) Error() string { return e.Err.Error() }
func (e *HelperError) Unwrap() error { return e.Err }
