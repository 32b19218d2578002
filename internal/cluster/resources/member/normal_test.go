package member

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/edits"
)

// askingForNothing are the values equivalent to unset, for each field from which Pods are rendered.
var askingForNothing = withPodFields(map[string][]string{
	"image.repository":                 {`"gcr.io/etcd-development/etcd"`},
	"image.tag":                        {`"v3.6.16"`},
	"image.digest":                     nil,
	"image.pullPolicy":                 {`"IfNotPresent"`},
	"image.pullSecrets":                {`[]`},
	"etcd.quotaBackendBytes":           nil, // its default depends on the volumes: see KeepSizes
	"etcd.snapshotCount":               nil,
	"etcd.httpPort":                    nil,
	"etcd.autoCompaction":              nil,
	"etcd.heartbeatInterval":           {`"100ms"`},
	"etcd.electionTimeout":             {`"1s"`, `"1000ms"`},
	"etcd.extraArgs":                   {`[]`},
	"inheritedMetadata.labels":         {`{}`},
	"inheritedMetadata.annotations":    {`{}`},
	"podTemplate.metadata.labels":      {`{}`},
	"podTemplate.metadata.annotations": {`{}`},
})

// withPodFields adds the fields of podTemplate.spec, which edits.PodFields lists.
func withPodFields(values map[string][]string) map[string][]string {
	for name, field := range edits.PodFields {
		values["podTemplate.spec."+name] = field.SameAsUnset
	}
	return values
}

// specWith is a cluster whose spec has the field with this value in JSON.
func specWith(t *testing.T, field, value string) *v1alpha1.EtcdCluster {
	t.Helper()
	parts := strings.Split(field, ".")
	for _, part := range slices.Backward(parts) {
		value = `{"` + part + `": ` + value + `}`
	}
	c := spectest.Cluster()
	if err := json.Unmarshal([]byte(value), &c.Spec); err != nil {
		t.Fatalf("%s: %v", value, err)
	}
	return c
}

func TestCompare_ExplicitDefaults(t *testing.T) {
	plain := spectest.Cluster()
	for field, values := range askingForNothing {
		for i, char := range field {
			if char == '.' { // an empty struct around it
				isNothing(t, plain, specWith(t, field[:i], `{}`), field[:i]+": {}")
			}
		}
		for _, value := range values {
			isNothing(t, plain, specWith(t, field, value), field+": "+value)
		}
	}
}

func isNothing(t *testing.T, plain, asking *v1alpha1.EtcdCluster, what string) {
	t.Helper()
	a, b := Applied(plain, "3.6.16"), Applied(asking, "3.6.16")
	for _, d := range []state.Difference{Compare(a, b), Compare(b, a)} {
		if !d.None() || d.More {
			t.Errorf("%s differs from an unset field: %+v", what, d)
		}
	}
	if !strings.Contains(what, `{}`) {
		return // an explicit default also shows in the Pod
	}
	in := spectest.Bootstrapped(plain, 0, "3.6.16")
	had, has := Pod(plain, in, state.Start{}).Spec, Pod(asking, in, state.Start{}).Spec
	if diff := cmp.Diff(had, has, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s changes the Pod (-unset +set):\n%s", what, diff)
	}
}

// A new field must list the values that are equivalent to unset.
func TestExplicitDefaults_CoverEveryField(t *testing.T) {
	var fields []string
	for prefix, of := range map[string]any{
		"image": v1alpha1.ImageSpec{}, "etcd": v1alpha1.EtcdOptions{}, "inheritedMetadata": v1alpha1.InheritedMetadata{},
		"podTemplate.metadata": v1alpha1.PodMetadata{}, "podTemplate.spec": v1alpha1.PodSpec{},
	} {
		for f := range reflect.TypeOf(of).Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			fields = append(fields, prefix+"."+name)
		}
	}
	slices.Sort(fields)
	if diff := cmp.Diff(fields, slices.Sorted(maps.Keys(askingForNothing))); diff != "" {
		t.Errorf("askingForNothing and edits.PodFields have other fields than the spec (-spec +test):\n%s", diff)
	}
}

func TestCompare_NestedDefaults(t *testing.T) {
	constraint := corev1.TopologySpreadConstraint{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: corev1.DoNotSchedule}
	explicit := constraint
	explicit.MinDomains, explicit.NodeTaintsPolicy = new(int32(1)), new(corev1.NodeInclusionPolicyIgnore)
	explicit.NodeAffinityPolicy = new(corev1.NodeInclusionPolicyHonor)
	for what, pair := range map[string][2]*v1alpha1.EtcdCluster{
		"a toleration with its operator": {
			spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Tolerations: []corev1.Toleration{{Key: "a", Value: "b"}}})),
			spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{
				Tolerations: []corev1.Toleration{{Key: "a", Value: "b", Operator: corev1.TolerationOpEqual}},
			})),
		},
		"a constraint with its policies": {
			spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{constraint}})),
			spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{explicit}})),
		},
		"the medium of ephemeral storage": {
			spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.Ephemeral = &v1alpha1.EphemeralStorage{} }),
			spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "")),
		},
	} {
		isNothing(t, pair[0], pair[1], what)
	}
}

// Selectors that select everything are not those that select nothing.
func TestEmptySelectorsAreADifference(t *testing.T) {
	with := func(selector string) string {
		return Applied(specWith(t, "podTemplate.spec.topologySpreadConstraints",
			`[{"maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule"`+selector+`}]`), "3.6.16")
	}
	if Compare(with(""), with(`, "labelSelector": {}`)).None() {
		t.Error("an empty selector is taken for none")
	}
}

func TestCompare_DefaultsFromVolumeSize(t *testing.T) {
	const gib = 1 << 30
	quota := func(q string) v1alpha1.EtcdOptions {
		return v1alpha1.EtcdOptions{QuotaBackendBytes: spectest.Quantity(q)}
	}
	count := func(n int64) v1alpha1.EtcdOptions { return v1alpha1.EtcdOptions{SnapshotCount: &n} }
	for what, row := range map[string]struct {
		has, wants v1alpha1.EtcdOptions
		size       int64
		same       bool
	}{
		"the default count, written out":        {wants: count(10000), size: 100 * gib, same: true},
		"and removed again":                     {has: count(10000), size: 100 * gib, same: true},
		"a count that is not the default":       {wants: count(10000), size: 8 * gib},
		"a count that was not the default":      {has: count(10000), size: 8 * gib},
		"the default quota, written out":        {wants: quota("8Gi"), size: 100 * gib, same: true},
		"a quota that is not the default":       {wants: quota("4Gi"), size: 100 * gib},
		"the default quota, but another count":  {wants: v1alpha1.EtcdOptions{QuotaBackendBytes: spectest.Quantity("8Gi"), SnapshotCount: new(int64(500))}, size: 100 * gib},
		"the quota that was given, and removed": {has: quota("8Gi"), size: 100 * gib, same: true},
	} {
		t.Run(what, func(t *testing.T) {
			was, now := spectest.Cluster(spectest.EtcdOptions(row.has)), spectest.Cluster(spectest.EtcdOptions(row.wants))
			in := spectest.Bootstrapped(was, 0, "3.6.16")
			in.QuotaSize = row.size
			pod, err := ParsePod("demo", Pod(was, in, state.Start{InitialCluster: in.BootstrapList}))
			if err != nil {
				t.Fatal(err)
			}
			d := Compare(pod.Applied, KeepSizes(now, Applied(now, "3.6.16"), pod, row.size))
			if d.None() != row.same {
				t.Errorf("the difference is %+v, want none: %t", d, row.same)
			}
		})
	}
}
