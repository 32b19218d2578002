package etcdcluster

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

func stored(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	u := NewUnstructured()
	if err := yaml.Unmarshal([]byte(text), &u.Object); err != nil {
		t.Fatal(err)
	}
	return u
}

// Only an invalid spec makes decoding fail.
func TestDecode(t *testing.T) {
	const (
		path   = "spec.podTemplate.spec.resources."
		status = `status: {clusterID: "1", endpoints: [a], version: 3.6.16, leader: demo-0, `
	)
	for name, tc := range map[string]struct {
		text, wrong string
	}{
		"nothing but a name":             {text: `metadata: {name: demo}`},
		"quantities of every form":       {text: `spec: {podTemplate: {spec: {resources: {requests: {cpu: 4, memory: 1.2Gi}, limits: {cpu: "1e1"}}}}}`},
		"a status with an odd time":      {text: status + `tls: {certificatesExpire: 2026-01-01t00:00:00z}}`},
		"a status with a number too big": {text: status + `replicas: 3000000000}`},
		"a fractional exponent": {
			text:  `spec: {podTemplate: {spec: {resources: {requests: {cpu: "1e0.5"}}}}}`,
			wrong: path + `requests.cpu is "1e0.5", which is no quantity`,
		},
		"an exponent that would take hours to evaluate": {
			text:  `spec: {podTemplate: {spec: {resources: {limits: {example.com/a: "1e-999999999"}}}}}`,
			wrong: path + `limits.example.com/a is "1e-999999999", which is no quantity`,
		},
		"a quantity that would take minutes to print": {
			text: `spec: {storage: {size: "1` + strings.Repeat("0", 300_000) + `"}}`, wrong: "more than 1000 digits",
		},
		"a divisor, whose exponent the API server does not limit": {
			text:  `spec: {helperPods: {env: [{name: A, valueFrom: {resourceFieldRef: {divisor: "1e-999999999"}}}]}}`,
			wrong: "in its exponent",
		},
		"a commit that looks like a quantity": {text: `spec: {helperPods: {env: [{name: COMMIT, value: "1e23456"}]}}`},
		"any other field":                     {text: `spec: {replicas: 3000000000}`, wrong: "replicas"},
		"a spec and a status": {
			text: `{spec: {replicas: 3000000000}, status: {replicas: 3000000000}}`, wrong: "replicas",
		},
	} {
		t.Run(name, func(t *testing.T) {
			began := time.Now()
			c := v1alpha1.EtcdCluster{Status: v1alpha1.EtcdClusterStatus{Leader: new("from before")}}
			err := Decode(stored(t, tc.text), &c)
			if time.Since(began) > time.Minute {
				t.Errorf("it took %s", time.Since(began))
			}
			if tc.wrong == "" {
				if err != nil {
					t.Fatal(err)
				}
				if c.Status.ClusterID != nil && (c.Status.Leader != nil || len(c.Status.Endpoints) != 1 || c.Status.Version == nil) {
					t.Errorf("the fields kept from an undecodable status are %+v", c.Status)
				}
				return
			}
			_, unreadable := errors.AsType[*unreadableSpecError](err)
			if !unreadable || !strings.Contains(err.Error(), tc.wrong) {
				t.Errorf("the error is %v, want an unreadableSpecError with %q", err, tc.wrong)
			}
		})
	}
}

// A cluster whose spec cannot be decoded still gets a full status: all conditions describe the current spec.
func TestUnreadableConditions(t *testing.T) {
	u := stored(t, `{metadata: {name: demo, namespace: shop, generation: 7}, spec: {replicas: 3000000000}, status: {conditions: [`+
		`{type: Ready, status: "True", reason: AsSpecified, message: ""}, {type: CertificatesValid, status: "True", reason: CertificatesValid, message: ""}]}}`)
	obj, err := decodeWithoutSpec(u)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, cond := range unreadableSpecConditions(obj, &unreadableSpecError{stored: u, err: errors.New("odd")}) {
		got[cond.Type] = string(cond.Status)
		if cond.Type == v1alpha1.ConditionReady && !strings.HasSuffix(cond.Message, "kubectl --namespace shop edit etcdclusters.quorate.dev demo") {
			t.Errorf("the message does not end with what to do: %s", cond.Message)
		}
	}
	want := map[string]string{
		"Ready": "False", "Progressing": "False", "Available": "Unknown", "Degraded": "Unknown", "CertificatesValid": "Unknown",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("conditions (-want +got):\n%s", diff)
	}
}
