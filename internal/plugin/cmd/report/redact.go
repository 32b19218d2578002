package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
)

// credentialForms are what must never be in a report, wherever it came from.
var credentialForms = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{
		regexp.MustCompile(`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(-----END [A-Z ]*PRIVATE KEY-----|$)`),
		"(key redacted)",
	},
	{regexp.MustCompile(`AGE-(SECRET-KEY|PLUGIN)-[0-9A-Z-]+`), "(key redacted)"},
	// The signature of an Azure SAS token or a signed URL. JSON may write the & before it as \u0026.
	{regexp.MustCompile(`(\bsig|u0026sig|Signature|Security-Token)=[\w%+/=.~-]+`), "$1=(redacted)"},
	// A URL with a password, such as a proxy's. The password may contain an @.
	{regexp.MustCompile(`://[^\s/@:"]*:[^\s/"]+@`), "://(redacted)@"},
}

var (
	// sensitiveName matches the environment variables whose values are likely to be credentials, and fileName those
	// among them that only name a file.
	sensitiveName = regexp.MustCompile(
		`(?i)SECRET|PASSW|PASSPHRASE|TOKEN|CREDENTIAL|KEY|CONNECTION_STRING|HEADER|_(PASS|AUTH)$`)
	fileName  = regexp.MustCompile(`^ETCDCTL_KEY$|_(FILE|PATH|DIR)$`)
	proxyName = regexp.MustCompile(`(?i)_PROXY$`)
	// proxyLogin matches the beginning of a proxy's address, which needs no scheme.
	proxyLogin = regexp.MustCompile(`^(?:\w+://)?(.+)@`)
)

const redacted = "(redacted)"

// shortestCredential keeps values such as "true" from being redacted everywhere.
const shortestCredential = 6

// redactor removes credentials from a text: those with a known form, and those that it has seen in an environment.
// Logs may quote a variable, so it looks for a likely credential everywhere. Other values are hidden only in objects.
type redactor struct{ values []string }

// addObjectEnv remembers the credentials that an object has as literal values. A workload may have those of an earlier
// spec, or injected ones.
func (r *redactor) addObjectEnv(object runtime.Object) {
	switch o := object.(type) {
	case *v1alpha1.EtcdCluster:
		r.addEnv(member.PodTemplateSpec(o).Env)
		r.addEnv(ptr.Deref(o.Spec.HelperPods, v1alpha1.HelperPods{}).Env)
	case *corev1.Pod:
		r.addPodEnv(&o.Spec)
	case *appsv1.Deployment:
		r.addPodEnv(&o.Spec.Template.Spec)
	case *batchv1.Job:
		r.addPodEnv(&o.Spec.Template.Spec)
	case *batchv1.CronJob:
		r.addPodEnv(&o.Spec.JobTemplate.Spec.Template.Spec)
	}
}

func (r *redactor) addPodEnv(pod *corev1.PodSpec) {
	for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
		r.addEnv(container.Env)
	}
}

func (r *redactor) addEnv(env []corev1.EnvVar) {
	for _, v := range env {
		login := proxyLogin.FindStringSubmatch(v.Value)
		switch {
		case login != nil && proxyName.MatchString(v.Name):
			r.addValue(login[1])
		case sensitiveName.MatchString(v.Name) && !fileName.MatchString(v.Name):
			r.addValue(v.Value)
		}
	}
}

func (r *redactor) addValue(value string) {
	if len(value) < shortestCredential || slices.Contains(r.values, value) {
		return
	}
	r.values = append(r.values, value)
	if quoted, err := json.Marshal(value); err == nil { // as in an annotation with a whole spec
		r.values = append(r.values, string(quoted[1:len(quoted)-1]))
	}
	// One value may be the beginning of another.
	slices.SortFunc(r.values, func(a, b string) int { return cmp.Compare(len(b), len(a)) })
}

func (r *redactor) redact(text []byte) []byte {
	for _, value := range r.values {
		text = bytes.ReplaceAll(text, []byte(value), []byte(redacted))
	}
	for _, form := range credentialForms {
		text = form.pattern.ReplaceAll(text, []byte(form.replacement))
	}
	return text
}

// marshal returns an object as YAML without credentials. Each string is redacted before it is encoded, because YAML
// folds and escapes long strings, and a search would then miss them.
func (r *redactor) marshal(object runtime.Object) ([]byte, error) {
	r.addObjectEnv(object)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return nil, fmt.Errorf("convert the object: %w", err)
	}
	return yaml.Marshal(r.redactStrings(fields))
}

// redactStrings redacts every string in a decoded JSON value. It changes maps and lists in place.
func (r *redactor) redactStrings(value any) any {
	switch v := value.(type) {
	case string:
		return r.redactEmbedded(v)
	case []any:
		for i := range v {
			v[i] = r.redactStrings(v[i])
		}
	case map[string]any:
		hideVariables(v["env"])
		for key := range v {
			v[key] = r.redactStrings(v[key])
		}
	}
	return value
}
