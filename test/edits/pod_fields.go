package edits

import "slices"

// PodField has everything that the tests need to know about a field of podTemplate.spec. By default, the members,
// every helper Pod and kubectl quorate import take the field.
type PodField struct {
	// Value is valid and not the default, in YAML.
	Value string
	// SameAsUnset are the values, in JSON, that must restart no member. If there is none, write an empty list.
	SameAsUnset []string
	// WalkValues is a YAML list of the two values that a walk sets on a real cluster. walks.yaml explains them.
	WalkValues string
	// Unscheduled puts the field in the walk whose member gets no node, because a Pod with these values cannot run.
	Unscheduled bool
	// Lacking are the helper Pods that do not take the field, and WhyLacking is the reason. Their names are those of
	// everyPod in the tests of internal/cluster/resources.
	Lacking    []string
	WhyLacking string
	// WhyNotImported is why kubectl quorate import does not copy the field from a StatefulSet.
	WhyNotImported string
}

var (
	// boundHelpers bypass the scheduler, and pluginHelpers only run while a plugin command does.
	boundHelpers  = []string{"an inspection", "a holder"}
	pluginHelpers = []string{"a listing", "a reader", "a relay"}
	// smallHelpers are those that placeLikeMember does not apply to.
	smallHelpers = slices.Concat(boundHelpers, pluginHelpers, []string{"an archiver"})
	allHelpers   = slices.Concat(smallHelpers,
		[]string{"a salvage", "a restore", "a takeover", "a restore test", "a backup", "an upload"})
	// placeholder is placed like a member in every respect but its priority.
	placeholder = []string{"a placeholder"}
)

// PodFields must list each field of v1alpha1.PodSpec, by its name in JSON.
var PodFields = map[string]PodField{
	"resources": {
		Value: "{limits: {memory: 3Gi}}",
		SameAsUnset: []string{
			`{}`, `{"requests": {}, "limits": {}}`, `{"requests": {"cpu": "0.1", "memory": "100Mi"}}`,
		},
		WalkValues: "[{requests: {cpu: 20m}}, {requests: {memory: 120Mi}}]",
		Lacking:    []string{"a relay"},
		WhyLacking: "it only forwards connections",
	},
	"nodeSelector": {
		Value:       "{pool: a}",
		SameAsUnset: []string{`{}`, `{"kubernetes.io/os": "linux"}`},
		WalkValues:  "[{beta.kubernetes.io/os: linux}, {kubernetes.io/os: linux}]",
	},
	"tolerations": {
		Value:       "[{key: a, operator: Exists}]",
		SameAsUnset: []string{`[]`},
		WalkValues:  "[[{key: to1, operator: Exists}], [{key: to2, operator: Exists}]]",
	},
	"runtimeClassName": {
		Value:       "other",
		SameAsUnset: []string{},
		WalkValues:  "[NS, null]",
		Unscheduled: true,
	},
	"affinity": {
		Value: "{nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"{nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]}}}",
		SameAsUnset: []string{
			`{}`, `{"nodeAffinity": {}}`, `{"podAffinity": {}, "podAntiAffinity": {}}`,
			`{"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": []}}`,
		},
		WalkValues: "[{nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: " +
			"[{weight: 1, preference: {matchExpressions: [{key: af1, operator: Exists}]}}]}}, " +
			"{podAffinity: {preferredDuringSchedulingIgnoredDuringExecution: " +
			"[{weight: 1, podAffinityTerm: {topologyKey: af2}}]}}]",
		Lacking:    slices.Concat(boundHelpers, pluginHelpers),
		WhyLacking: "they decide the place of no volume",
	},
	"priorityClassName": {
		Value:       "high",
		SameAsUnset: []string{},
		WalkValues:  "[NS, null]",
		Unscheduled: true,
		Lacking:     slices.Concat(smallHelpers, placeholder),
		WhyLacking:  "only a Pod that does the work of a restore or a snapshot may evict others, as a member does",
	},
	"schedulerName": {
		Value:       "other",
		SameAsUnset: []string{`"default-scheduler"`},
		WalkValues:  "[one, two]",
		Unscheduled: true,
		Lacking:     smallHelpers,
		WhyLacking:  "they are not placed like a member",
	},
	"topologySpreadConstraints": {
		Value:       "[{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]",
		SameAsUnset: []string{`[]`},
		WalkValues: "[[{topologyKey: sp1, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}], " +
			"[{topologyKey: sp2, maxSkew: 2, whenUnsatisfiable: ScheduleAnyway}]]",
		Lacking:    allHelpers,
		WhyLacking: "it could leave no node for a Pod that runs alongside all members",
	},
	"terminationGracePeriodSeconds": {
		Value:       "90",
		SameAsUnset: []string{`30`},
		WalkValues:  "[31, 32]",
		Lacking:     slices.Concat(allHelpers, placeholder),
		WhyLacking:  "it is the time for etcd to stop",
	},
	"env": {
		Value:          "[{name: GOGC, value: '50'}]",
		SameAsUnset:    []string{`[]`},
		WalkValues:     "[[{name: PE1, value: '1'}], [{name: PE2, value: '1'}]]",
		Lacking:        slices.Concat(allHelpers, placeholder),
		WhyLacking:     "they take helperPods.env",
		WhyNotImported: "etcd's variables become options, and others may belong to the source's scripts",
	},
	"serviceAccountName": {
		Value:          "etcd",
		SameAsUnset:    []string{`"default"`},
		WalkValues:     "[sa-3, sa-4]",
		WhyNotImported: "the source's ServiceAccount is deleted with its chart",
	},
	"securityContext": {
		Value: "{runAsUser: 4242}",
		SameAsUnset: []string{
			`{}`,
			`{"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}, "fsGroupChangePolicy": "OnRootMismatch"}`,
		},
		WalkValues:     "[{supplementalGroups: [4711]}, {fsGroupChangePolicy: Always}]",
		WhyNotImported: "it is meant for the source's image",
	},
}
