package report

import (
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestRedact_KnownForms(t *testing.T) {
	for text, want := range map[string]string{
		`Get "https://a.example/b?sp=rwdl&sig=MARK%2B%3D&sv=1": EOF`: `Get "https://a.example/b?sp=rwdl&sig=(redacted)&sv=1": EOF`,
		`?sp=r\u0026sig=MARK\u0026sv=1`:                              `?sp=r\u0026sig=(redacted)\u0026sv=1`,
		`?X-Amz-Signature=MARK&X-Amz-Security-Token=MARK`:            `?X-Amz-Signature=(redacted)&X-Amz-Security-Token=(redacted)`,
		`value: http://me:MA@RK@proxy.example:3128`:                  `value: http://(redacted)@proxy.example:3128`,
		`AGE-SECRET-KEY-PQ-1MARK end`:                                `(key redacted) end`,
		`https://demo-0:2380,https://demo-1:2380 etcd@sha256:12`:     `https://demo-0:2380,https://demo-1:2380 etcd@sha256:12`,
	} {
		if got := string(new(redactor).redact([]byte(text))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestRedact_LiteralEnvironment(t *testing.T) {
	c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{HelperPods: &v1alpha1.HelperPods{Env: []corev1.EnvVar{
		{Name: "AWS_SECRET_ACCESS_KEY", Value: "MARK&one"},
		{Name: "https_proxy", Value: "me:MARK@proxy.example:3128"},
		{Name: "AWS_WEB_IDENTITY_TOKEN_FILE", Value: "/var/run/token"},
		{Name: "USE_TOKEN", Value: "true"},
		{Name: "OTEL_EXPORTER_OTLP_HEADERS", Value: "authorization=Bearer MARK"},
		{Name: "VENDOR_PASSPHRASE", Value: strings.Repeat(`MARK's "long" phrase `, 10)},
		{Name: "VENDOR_PEM", Value: "-----BEGIN PRIVATE KEY-----\nMARK, with no end"},
		{Name: "VENDOR_PIN", Value: "MARK"},
		{Name: "AWS_REGION", Value: "eu-central-1"},
	}}}}
	spec, err := json.Marshal(c.Spec)
	if err != nil {
		t.Fatal(err)
	}
	nested, err := json.Marshal(map[string]string{"template": string(spec)})
	if err != nil {
		t.Fatal(err)
	}
	c.Annotations = map[string]string{
		corev1.LastAppliedConfigAnnotation: string(spec), "record": string(nested), "packed": "H4sIAAAAMARK",
		"earlier": `{"env": [{"name": "REMOVED", "value": "MARK"}], "size": 9007199254740993}`,
	}
	r := new(redactor)
	text, err := r.marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	for _, hidden := range []string{"MARK", "proxy.example", "/var/run/token", "true", "eu-central-1"} {
		if strings.Contains(string(text), hidden) {
			t.Errorf("%s is left in:\n%s", hidden, text)
		}
	}
	if !strings.Contains(string(text), "AWS_REGION") || !strings.Contains(string(text), "9007199254740993") {
		t.Errorf("more than the values is hidden in:\n%s", text)
	}
	const harmless = " in eu-central-1 at proxy.example:3128 is true"
	if got := string(r.redact([]byte("MARK&one" + harmless))); got != "(redacted)"+harmless {
		t.Errorf("the log says %s", got)
	}
}

func TestRedact_KeepsTheOperatorsVariables(t *testing.T) {
	pod := &corev1.Pod{Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Env: []corev1.EnvVar{
		{Name: "NO_PROXY", Value: "*"}, {Name: "ETCDCTL_KEY", Value: "/tls/tls.key"},
		{Name: "no_proxy", Value: "MARK"}, {Name: "ETCDCTL_USER", Value: "root:MARK"}, {Name: "INJECTED", Value: "MARK"},
	}}}}}
	text, err := new(redactor).marshal(pod)
	if got := string(text); err != nil || strings.Contains(got, "MARK") || strings.Count(got, redacted) != 3 {
		t.Errorf("got the error %v, and:\n%s", err, got)
	}
}

func TestDropOthers(t *testing.T) {
	own := subjects{sets.New("shop/demo", "web/app")}
	for line, kept := range map[string]bool{
		`{"level":"info","msg":"Starting","version":"dev"}`:                                        true,
		`{"msg":"Promoted","cluster":"shop/demo"}`:                                                 true,
		`{"msg":"Promoted","cluster":"shop/demo2"}`:                                                false,
		"INFO\tPromoted\t" + `{"cluster": "bank/demo"}`:                                            false,
		`{"EtcdUser":{"name":"app","namespace":"web"},"namespace":"web","name":"app"}`:             true,
		`{"EtcdArchive":{"name":"demo","namespace":"bank"},"error":"{\"cluster\":\"shop/demo\"}"}`: false,
		"panic: runtime error": true,
	} {
		if got := len(own.dropOthers([]byte(line+"\n"))) > 0; got != kept {
			t.Errorf("%s: kept is %t, want %t", line, got, kept)
		}
	}
}
