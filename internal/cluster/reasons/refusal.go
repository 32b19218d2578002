package reasons

import (
	"errors"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// refusal maps the text of an API server error to its cause.
type refusal struct {
	words *regexp.Regexp
	cause *Cause
}

var exceededQuota = regexp.MustCompile(`exceeded quota: ([^,]+), requested: (.+), used: (.+), limited: (.+)`)

// refusals are tried in order. The capture groups become the detail of the message.
var refusals = []refusal{
	// apiserver pkg/admission/plugin/resourcequota/controller.go
	{regexp.MustCompile(`exceeded quota: ([^,]+), requested: (\S*(?:persistentvolumeclaims|requests\.storage)=.+), ` +
		`used: (.+), limited: (.+)`), VolumeQuotaExceeded},
	{exceededQuota, QuotaExceeded},
	{regexp.MustCompile(`failed quota: ([^:]+): must specify (.+)`), QuotaNeedsResources},
	{regexp.MustCompile(`failed quota: (.+)`), QuotaExceeded},
	// plugin/pkg/admission/limitranger/admission.go
	{regexp.MustCompile(`((?:minimum|maximum) \S+ usage per .+|\S+ max limit to request ratio .+)`), LimitExceeded},
	// pod-security-admission admission/admission.go
	{regexp.MustCompile(`violates (PodSecurity .+)`), PolicyViolated},
	{regexp.MustCompile(`(unable to validate against any security context constraint.*)`), PolicyViolated},
	{regexp.MustCompile(`(admission webhook "[^"]+" denied the request.*)`), PolicyViolated},
	{regexp.MustCompile(`(ValidatingAdmissionPolicy '[^']+' with binding '[^']+' denied request.*)`), PolicyViolated},
	// kubernetes pkg/apis/core/validation/validation.go, ValidatePodUpdate
	{regexp.MustCompile(`Pod "([^"]+)" is invalid: .*(?:pod updates may not|existing toleration can not be modified)`),
		PodUpdateInvalid},
	{regexp.MustCompile(`(?s)(?:User "[^"]+" )(cannot .+)`), PermissionsMissing},
}

// OfError classifies a failed request. An unrecognized error may be temporary, so it gets a long grace time.
func OfError(err error) Problem {
	if known, is := errors.AsType[*KnownError](err); is {
		return known.Problem
	}
	if helper, is := errors.AsType[*HelperError](err); is {
		return *ForHelper(new(OfError(helper.Err)), helper.Cluster)
	}
	message := err.Error()
	if missing := missingObject.FindStringSubmatch(message); missing != nil && apierrors.IsForbidden(err) {
		return *objectNotFound(missing)
	}
	for _, r := range refusals {
		if found := r.words.FindStringSubmatch(message); found != nil {
			return ofRefusal(r.cause, found[1:])
		}
	}
	return Failed.With(oneLine(message)).Do(invalidValueAdvice(err))
}

// DescribeExceededQuota names the ResourceQuota that has refused a request, and its limit; empty for any other error.
// The name comes last, because Shorten keeps the end of a message. The usage is left out, because it changes with
// every other object in the namespace.
func DescribeExceededQuota(err error) string {
	found := exceededQuota.FindStringSubmatch(err.Error())
	if found == nil {
		return ""
	}
	return "the limit " + found[4] + " of ResourceQuota " + found[1] + " is exceeded"
}

func ofRefusal(cause *Cause, found []string) Problem {
	p := cause.With(detail(cause, found))
	if cause == VolumeQuotaExceeded {
		p.Quota = parseQuotaUse(found[0], found[1], found[2], found[3])
	}
	return p
}

func detail(cause *Cause, found []string) string {
	switch {
	case cause == QuotaNeedsResources:
		return found[0] + " requires Pods to set " + strings.Join(resourceName.FindAllString(found[1], -1), " and ")
	case cause.Reason != QuotaExceeded.Reason:
		return oneLine(strings.Join(found, " "))
	case len(found) == 1:
		return "rejects the request: " + found[0]
	default:
		return found[0] + " is exceeded (limit: " + found[3] + ", used: " + found[2] + ", requested: " + found[1] + ")"
	}
}

// resourceName matches the resources that a ResourceQuota can require (kubernetes pkg/quota/v1/evaluator/core/pods.go,
// validationSet).
var resourceName = regexp.MustCompile(`\b(?:limits\.|requests\.)?(?:cpu|memory)\b`)
