package reasons

import "k8s.io/apimachinery/pkg/api/resource"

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
	case NoRoom:
		adapted.Action = SetHelperRequests.With(cluster)
	case NodeOutOfMemory:
		adapted.Message = "the Pod was OOM-killed because its node ran out of memory"
		adapted.Action = SetHelperRequests.With(cluster)
	case OutOfMemory:
		adapted.Message = "the Pod was OOM-killed at its memory limit of " + p.Subject
		if limit, err := resource.ParseQuantity(p.Subject); err == nil {
			limit.Add(limit)
			adapted.Action = RaiseHelperMemory.With(cluster, limit.String())
		}
	}
	return &adapted
}

// ForBackupPod adapts a cause that was worded for members to a backup Pod, and names the spec that the action means.
func ForBackupPod(p Problem, cluster string) Problem {
	adapted := *ForHelper(&p, cluster)
	switch p.Reason {
	case ObjectNotFound.Reason, VolumeNotProvisioned.Reason, PodNotStarting.Reason:
	default:
		if cluster != "" && adapted.Action == p.Action {
			adapted.Message += " (backup Pods use spec.podTemplate and spec.image of EtcdCluster " + cluster + ")"
		}
	}
	return adapted
}

// HelperError is the failure to create a Pod that is not a member. OfError advises accordingly.
type HelperError struct {
	Cluster string
	Err     error
}

func (e *HelperError) Error() string { return e.Err.Error() }
func (e *HelperError) Unwrap() error { return e.Err }
