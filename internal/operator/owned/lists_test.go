package owned

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func withPod(spec string) string { return "spec: {template: {spec: {" + spec + "}}}" }

func TestKeep_ListsByKey(t *testing.T) {
	for name, tt := range map[string]struct{ former, live, desired, want string }{
		"additions keep their places through an edit": {
			"containers: [{name: a, image: v1, volumeMounts: [{name: w, mountPath: /w}]}]",
			"containers: [{name: agent}, {name: a, image: v1, tty: true, volumeMounts: [{name: w, mountPath: /tmp}, {name: w, mountPath: /w}]}]",
			"containers: [{name: a, image: v2, volumeMounts: [{name: w, mountPath: /w}]}]",
			"containers: [{name: agent}, {name: a, image: v2, tty: true, volumeMounts: [{name: w, mountPath: /tmp}, {name: w, mountPath: /w}]}]",
		},
		"only the operator's former items and fields are removed": {
			"containers: [{name: a, args: [x], env: [{name: A}]}]", "containers: [{name: a, args: [x], env: [{name: A}, {name: B}, {name: B}]}]",
			"containers: [{name: a}]", "containers: [{name: a, env: [{name: B}, {name: B}]}]",
		},
		"its items get the desired order": {
			"volumes: [{name: b}, {name: c}]", "volumes: [{name: theirs}, {name: b}, {name: c}]",
			"volumes: [{name: a}, {name: c}, {name: b}]", "volumes: [{name: theirs}, {name: a}, {name: c}, {name: b}]",
		},
		"a revert leaves a volume with one source": {
			"volumes: [{name: a, secret: {secretName: s}}]", "volumes: [{name: a, emptyDir: {}}]",
			"volumes: [{name: a, secret: {secretName: s}}]", "volumes: [{name: a, secret: {secretName: s}}]",
		},
		"and so does an edit, despite defaults": {
			"volumes: [{name: a, secret: {secretName: s}}]", "volumes: [{name: a, secret: {secretName: s, defaultMode: 420}}]",
			"volumes: [{name: a, emptyDir: {}}]", "volumes: [{name: a, emptyDir: {}}]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := kept[appsv1.Deployment](t, withPod(tt.former), withPod(tt.live), withPod(tt.desired))
			if diff := cmp.Diff(parse[appsv1.Deployment](t, withPod(tt.want)), got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestRecord_Format(t *testing.T) {
	svc := parse[corev1.Service](t, "spec: {ports: [{name: a, port: 1}]}")
	Record(svc)
	const want = ` {"metadata":{},"spec":{"ports":{"[a]":{"name":0,"port":0,"targetPort":0}}}}`
	if got := svc.Annotations[metadata.AnnotationDesired]; !strings.HasSuffix(got, want) {
		t.Errorf("the record is %s, want a hash and%s", got, want)
	}
}

// 99d21290 recorded a list as one value, and 3c7c93cb only a hash.
func TestKeep_ListsOfEarlierReleases(t *testing.T) {
	const (
		shape   = ` {"metadata":{},"spec":{"ports":0}}`
		managed = `metadata: {managedFields: [{manager: quorate, operation: Update, fieldsV1: {"f:spec": {"f:ports": {".": {},
  'k:{"port":1}': {".": {}, "f:name": {}, "f:port": {}}, 'k:{"port":2}': {".": {}, "f:name": {}, "f:port": {}}}}}}]}
`
		former = "spec: {ports: [{name: a, port: 1}, {name: b, port: 2}]}"
		live   = "spec: {ports: [{name: a, port: 1, appProtocol: grpc}, {name: b, port: 2}, {name: theirs, port: 3}]}"
		edit   = "spec: {ports: [{name: a, port: 1}]}"
		merged = "spec: {ports: [{name: a, port: 1, appProtocol: grpc}, {name: theirs, port: 3}]}"
	)
	for name, tt := range map[string]struct{ shape, managed, desired, written string }{
		"an upgrade writes nothing":              {shape, managed, former, ""},
		"nor without managed fields":             {shape, "", former, ""},
		"nor with only a hash":                   {"", managed, former, ""},
		"an edit keeps what others have added":   {shape, managed, edit, merged},
		"also with only a hash":                  {"", managed, edit, merged},
		"a list with unknown owners is replaced": {shape, "", edit, edit},
	} {
		t.Run(name, func(t *testing.T) {
			has, desired := parse[corev1.Service](t, tt.managed+live), parse[corev1.Service](t, tt.desired)
			metadata.SetAnnotation(has, metadata.AnnotationDesired, hashOf(parse[corev1.Service](t, former))+tt.shape)
			Record(desired)
			cached, err := TrimManagedFields(has)
			if err != nil {
				t.Fatal(err)
			}
			var written corev1.ServiceSpec
			_, err = new(Reconciler).Keep(cached.(client.Object), desired, func(_, wanted client.Object) error {
				written = wanted.(*corev1.Service).Spec
				return nil
			})
			if diff := cmp.Diff(parse[corev1.Service](t, tt.written).Spec, written); diff != "" || err != nil {
				t.Errorf("%v (-want +got):\n%s", err, diff)
			}
		})
	}
}
