package reasons

import (
	"errors"
	"regexp"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// passedThrough maps "KIND FIELD" of an object that the operator creates to the part of the spec that the value comes
// from. The first match counts.
var passedThrough = []struct {
	field  *regexp.Regexp
	source string
}{
	{regexp.MustCompile(`^Service spec\.ports\[\d+\]\.nodePort`), "spec.clientService.nodePort"},
	{regexp.MustCompile(`^Service spec\.[lL]oadBalancer(\w+)`), "spec.clientService.loadBalancer$1"},
	{regexp.MustCompile(`^Service spec\.(externalTrafficPolicy|ipFamil\w+)`), "spec.clientService.$1"},
	{regexp.MustCompile(`^Service metadata\.(label|annotation)s`),
		"that $1 in spec.clientService or spec.inheritedMetadata"},
	{regexp.MustCompile(`^NetworkPolicy spec\.ingress.*\.(ipBlock|\w+Selector)`), "that $1 in spec.networkPolicy"},
	{regexp.MustCompile(`^PersistentVolumeClaim spec\.storageClassName`), "spec.storage.storageClassName"},
	{regexp.MustCompile(`^Pod spec\.containers\[\d+\]\.(resources|env)\b`),
		"that value in spec.podTemplate.spec.$1 or spec.helperPods.$1"},
	{regexp.MustCompile(`^Pod spec\.(affinity|nodeSelector|tolerations|topologySpreadConstraints|securityContext)`),
		"that value in spec.podTemplate.spec.$1"},
	{regexp.MustCompile(`^Pod metadata\.(label|annotation)s`), "that $1 in spec.podTemplate or spec.inheritedMetadata"},
	{regexp.MustCompile(`^\w+ metadata\.(label|annotation)s`), "that $1 in spec.inheritedMetadata"},
}

// invalidValueAdvice names the field behind a value that the API server calls invalid; NoAction for any other error.
func invalidValueAdvice(err error) Action {
	answer, is := errors.AsType[*apierrors.StatusError](err)
	if !is || !apierrors.IsInvalid(answer) || answer.ErrStatus.Details == nil {
		return NoAction
	}
	details := answer.ErrStatus.Details
	var fields []string
	for _, cause := range details.Causes {
		if cause.Field != "" {
			fields = append(fields, cause.Field)
		}
	}
	if len(fields) == 0 {
		return NoAction
	}
	field := slices.Min(fields) // those of a map come in random order
	text := details.Kind + " " + field
	for _, p := range passedThrough {
		if found := p.field.FindStringSubmatchIndex(text); found != nil {
			return CorrectValue.With(string(p.field.ExpandString(nil, p.source, text, found)))
		}
	}
	return CorrectValue.With("the setting that " + field + " of the " + details.Kind + " comes from")
}
