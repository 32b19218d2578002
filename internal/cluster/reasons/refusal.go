package reasons

import (
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// refusal is how the API server words a refusal, and what it means.
type refusal struct {
	words *regexp.Regexp
	cause *Cause
}

// refusals in their order; what the words have in brackets is what the trouble is about.
var refusals = []refusal{
	// apiserver pkg/admission/plugin/resourcequota/controller.go
	{regexp.MustCompile(`exceeded quota: ([^,]+), requested: (.+), used: (.+), limited: (.+)`), QuotaExceeded},
	{regexp.MustCompile(`failed quota: (.+)`), QuotaExceeded},
	// plugin/pkg/admission/limitranger/admission.go
	{regexp.MustCompile(`((?:minimum|maximum) \S+ usage per .+|\S+ max limit to request ratio .+)`), LimitExceeded},
	// pod-security-admission admission/admission.go
	{regexp.MustCompile(`violates (PodSecurity .+)`), PolicyViolated},
	{regexp.MustCompile(`(unable to validate against any security context constraint.*)`), PolicyViolated},
	{regexp.MustCompile(`(admission webhook "[^"]+" denied the request.*)`), PolicyViolated},
	{regexp.MustCompile(`(ValidatingAdmissionPolicy '[^']+' with binding '[^']+' denied request.*)`), PolicyViolated},
	{regexp.MustCompile(`(?s)(?:User "[^"]+" )(cannot .+)`), RightsMissing},
}

// OfError tells what Kubernetes refuses, and why. Whatever may merely be slow or away becomes a person's later.
func OfError(err error) Trouble {
	message := err.Error()
	if missing := missingObject.FindStringSubmatch(message); missing != nil && apierrors.IsForbidden(err) {
		return *objectNotFound(missing)
	}
	for _, r := range refusals {
		if found := r.words.FindStringSubmatch(message); found != nil {
			return Trouble{Cause: r.cause, About: about(r.cause, found[1:])}
		}
	}
	return Trouble{Cause: Failed, About: short(message, maxWords)}
}

func about(cause *Cause, found []string) string {
	if cause != QuotaExceeded {
		return short(strings.Join(found, " "), maxWords)
	}
	if len(found) == 1 {
		return "refuses what the cluster needs: " + found[0]
	}
	return found[0] + " has " + found[3] + ", of which " + found[2] + " are used, and " + found[1] + " more is needed"
}
