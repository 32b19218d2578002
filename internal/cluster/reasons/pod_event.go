package reasons

import "strings"

// AwaitsDetach reports whether a Pod's warning event says that its volume is attached to another node. Kubernetes 1.37
// has the second wording (attachdetach/reconciler/reconciler.go).
func AwaitsDetach(warning string) bool {
	return strings.Contains(warning, "Multi-Attach error") || strings.Contains(warning, "Waiting for detach")
}

// OfUncreated reports a Pod that has a node but no containers. Only its last warning event, which may be empty, shows
// why, for example that it mounts a Secret that does not exist.
func OfUncreated(warning string) Problem {
	if missing := missingObject.FindStringSubmatch(warning); missing != nil {
		return *objectNotFound(missing)
	}
	return PodNotStarting.With(Join("its containers are not created yet", oneLine(warning)))
}
