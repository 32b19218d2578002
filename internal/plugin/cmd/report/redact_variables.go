package report

import (
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/json"
)

var (
	// operatorVariable matches the literal variables that the operator sets, as NAME=VALUE. They hold no credential.
	operatorVariable = regexp.MustCompile(
		`^((?i:NO_PROXY)=\*|(ETCDCTL_(CACERT|CERT|KEY)|GOOGLE_APPLICATION_CREDENTIALS)=/.*|QUORATE_SERVICE_ACCOUNT=.*)$`)
	// packed matches gzip or zip data in base64, the form in which some tools keep the manifest that they applied.
	packed = regexp.MustCompile(`^(H4sI|UEsDB)[\w+/=-]+$`)
)

// hideVariables hides the values in an env list of a decoded object, apart from the operator's own. No name shows that
// a value is harmless.
func hideVariables(env any) {
	list, _ := env.([]any)
	for _, item := range list {
		variable, _ := item.(map[string]any)
		name, _ := variable["name"].(string)
		if value, _ := variable["value"].(string); value != "" && !operatorVariable.MatchString(name+"="+value) {
			variable["value"] = redacted
		}
	}
}

// redactEmbedded redacts a string of an object. An annotation or a record may hold a whole spec, with its variables.
func (r *redactor) redactEmbedded(text string) string {
	if packed.MatchString(text) {
		return redacted
	}
	var spec any
	if !strings.Contains(text, `"env`) || json.Unmarshal([]byte(text), &spec) != nil {
		return string(r.redact([]byte(text)))
	}
	encoded, err := json.Marshal(r.redactStrings(spec))
	if err != nil {
		return redacted
	}
	return string(encoded)
}
