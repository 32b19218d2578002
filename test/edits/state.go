package edits

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// State has a line for each value in the owned objects.
type State map[string]bool

var ownedKinds = [][2]string{
	{"v1", "Pod"}, {"v1", "Service"}, {"v1", "PersistentVolumeClaim"}, {"v1", "Secret"}, {"v1", "ConfigMap"},
	{"policy/v1", "PodDisruptionBudget"}, {"networking.k8s.io/v1", "NetworkPolicy"}, {"apps/v1", "Deployment"},
	{"batch/v1", "CronJob"}, {"discovery.k8s.io/v1", "EndpointSlice"},
}

// records are the values that say where an object came from or ended up, and what its owner has been through.
var records = regexp.MustCompile(strings.Join([]string{
	`annotations\.(quorate\.dev/|deployment\.|pv\.|volume\.)`, `pod-template-hash`, `nodeName=`,
	`volumeName=`, `targetRef`,
	`[nN]odePort=`, `labels\.topology\.kubernetes\.io`, `\.zone=`, `\.hints\.`,
	// Whether a member was bootstrapped or has joined, and which others it knew then.
	`initial-cluster`, `INITIAL_CLUSTER`, `podAntiAffinity`,
	// A Pod keeps this label once a member was drained.
	`labels\.quorate\.dev/clients=`,
	// Which Pods the default spread constraint counts depends on their nodes.
	`labels\.quorate\.dev/apart=`,
	`^ConfigMap/\S+ data\.`, `^Secret/c-root-user `,
}, "|"))

// identities are replaced by a word, because they are random, or say when the object was written.
var identities = []struct {
	pattern *regexp.Regexp
	word    string
}{
	{regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f-]{27}`), "UID"},
	{regexp.MustCompile(`-[0-9a-f]{8,16}\b`), "-ID"},
	{regexp.MustCompile(`(clusterIPs?|addresses)(\.\d)?=[0-9a-f]+[.:].*`), "$1=IP"},
	{regexp.MustCompile(`kube-api-access-\w+`), "kube-api-access"},
	{regexp.MustCompile(`schedule=\d+ \d+-23`), "schedule="},
	{regexp.MustCompile(`--kept-at=\S+`), "--kept-at=TIME"},
}

// Read returns the state of a namespace.
func Read(ctx context.Context, c client.Reader, namespace string) (State, error) {
	s := State{}
	for _, kind := range ownedKinds {
		list := &unstructured.UnstructuredList{}
		list.SetAPIVersion(kind[0])
		list.SetKind(kind[1] + "List")
		if err := c.List(ctx, list, client.InNamespace(namespace), client.MatchingLabels{
			"app.kubernetes.io/managed-by": "quorate",
		}); err != nil {
			return nil, fmt.Errorf("list the objects: %w", err)
		}
		for _, obj := range list.Items {
			flatten(kind[1]+"/"+nameOf(obj)+" ", contentOf(obj), func(line string) { s.add(line, namespace) })
		}
	}
	return s, nil
}

func nameOf(obj unstructured.Unstructured) string {
	if obj.GetKind() == "Pod" && obj.GetGenerateName() != "" {
		return obj.GetLabels()["quorate.dev/archive"] + "-" + obj.GetLabels()["app.kubernetes.io/component"]
	}
	return obj.GetName()
}

// contentOf is nil for the objects that Kubernetes derives, that only last for one run, or that a scale-down leaves.
func contentOf(obj unstructured.Unstructured) any {
	labels := obj.GetLabels()
	if labels["job-name"] != "" || strings.HasSuffix(labels["endpointslice.kubernetes.io/managed-by"], "k8s.io") ||
		labels["app.kubernetes.io/component"] == "former-member-service" {
		return nil
	}
	content, meta := maps.Clone(obj.Object), obj.Object["metadata"].(map[string]any)
	delete(content, "status")
	delete(content, "metadata")
	content["labels"], content["annotations"] = meta["labels"], meta["annotations"]
	for _, owner := range obj.GetOwnerReferences() {
		content["owner."+owner.Kind] = true
	}
	if obj.GetKind() == "Pod" {
		dropDefaultSpread(content["spec"].(map[string]any))
	}
	if data, has := content["data"].(map[string]any); has && obj.GetKind() == "Secret" {
		for key, value := range data {
			data[key] = describeSecret(key, value.(string))
		}
	}
	return content
}

// dropDefaultSpread leaves out the operator's spread constraint. It follows the number of members at the Pod's
// creation, like the default anti-affinity, because scaling restarts no member.
func dropDefaultSpread(spec map[string]any) {
	const field = "topologySpreadConstraints"
	rules, _ := spec[field].([]any)
	isDefault := func(rule any) bool { return strings.Contains(fmt.Sprint(rule), "quorate.dev/apart") }
	rules = slices.DeleteFunc(rules, isDefault)
	delete(spec, field)
	if len(rules) > 0 {
		spec[field] = rules
	}
}

// describeSecret leaves out the random parts of a value.
func describeSecret(key, encoded string) string {
	raw, err := base64.StdEncoding.DecodeString(encoded)
	block, _ := pem.Decode(raw)
	switch {
	case err != nil:
		return err.Error()
	case key == "password":
		return fmt.Sprint("set: ", len(raw) > 0)
	case block == nil:
		return string(raw)
	}
	c, err := x509.ParseCertificate(block.Bytes)
	if err != nil || c.IsCA {
		return block.Type
	}
	return fmt.Sprint(c.Subject, c.PublicKeyAlgorithm, slices.Sorted(slices.Values(c.DNSNames)), c.IPAddresses)
}

func flatten(path string, value any, add func(string)) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		if len(value) == 0 {
			add(path + "={}")
		}
		for key, v := range value {
			flatten(path+"."+key, v, add)
		}
	case []any:
		for i, v := range value {
			switch item, _ := v.(map[string]any); {
			case item == nil:
				flatten(path, v, add)
			case item["name"] != nil:
				flatten(fmt.Sprint(path, ".", item["name"]), v, add)
			default:
				flatten(fmt.Sprint(path, ".", i), v, add)
			}
		}
	default:
		add(fmt.Sprint(path, "=", value))
	}
}

func (s State) add(line, namespace string) {
	line = strings.ReplaceAll(strings.Replace(line, " .", " ", 1), namespace, "NS")
	if records.MatchString(line) {
		return
	}
	for _, id := range identities {
		line = id.pattern.ReplaceAllString(line, id.word)
	}
	s[line] = true
}

// Has reports whether there is such an object.
func (s State) Has(object string) bool {
	describes := func(line string) bool { return strings.HasPrefix(line, object+" ") }
	return slices.ContainsFunc(slices.Collect(maps.Keys(s)), describes)
}

// Differences lists what is extra (+) or missing (-); empty if the states are equal.
func (s State) Differences(want State) string {
	var lines []string
	for sign, pair := range map[string][2]State{"+": {s, want}, "-": {want, s}} {
		for line := range pair[0] {
			if !pair[1][line] {
				lines = append(lines, "\n"+line+" ("+sign+")")
			}
		}
	}
	slices.Sort(lines)
	return strings.Join(lines[:min(len(lines), 60)], "")
}
