// Package objects decides how to bring back a deleted Kubernetes object from the keys of a kube-apiserver. It does no
// I/O, and never edits or encodes an object.
package objects

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"strings"
)

// DefaultPrefix is the default of a kube-apiserver's --etcd-prefix.
const DefaultPrefix = "/registry/"

// Resources that get special treatment.
const (
	namespaces  = "namespaces"
	services    = "services"
	pods        = "pods"
	pvcs        = "persistentvolumeclaims"
	volumes     = "persistentvolumes"
	definitions = "customresourcedefinitions.apiextensions.k8s.io"
	apiServices = "apiservices.apiregistration.k8s.io"
)

// finalized are the resources that are marked for deletion before they are deleted.
var finalized = []string{namespaces, pvcs, volumes, pods, definitions}

// Name identifies an object.
type Name struct {
	// Resource is in the plural, with its group if the key has one. From a user, it can be any name that kubectl takes.
	Resource        string
	Namespace, Name string
}

// storedAs has the resources whose keys have another name (kubeapiserver, SpecialDefaultResourcePrefixes).
var storedAs = map[string]string{
	"services/specs": services, "services/endpoints": "endpoints", "minions": "nodes",
	"controllers": "replicationcontrollers", "ingress": "ingresses",
}

var shortNames = map[string]string{
	"ns": namespaces, "namespace": namespaces, "svc": services, "po": pods, "pvc": pvcs, "pv": volumes, "crd": definitions,
	"cm": "configmaps", "sa": "serviceaccounts", "deploy": "deployments", "sts": "statefulsets", "ds": "daemonsets",
	"rs": "replicasets", "cj": "cronjobs", "ing": "ingresses", "pdb": "poddisruptionbudgets",
	"hpa": "horizontalpodautoscalers", "netpol": "networkpolicies", "sc": "storageclasses",
}

// ParseName reads TYPE/NAME or TYPE/NAMESPACE/NAME.
func ParseName(text string) (Name, error) {
	resource, rest, _ := strings.Cut(text, "/")
	resource = strings.ToLower(resource)
	name, valid := named(cmp.Or(shortNames[resource], resource), rest)
	if !valid {
		return name, errors.New("write TYPE/NAME or TYPE/NAMESPACE/NAME, such as namespace/shop or deployment/shop/web")
	}
	return name, nil
}

func named(resource, path string) (name Name, valid bool) {
	parts := strings.Split(path, "/")
	if name = (Name{Resource: resource, Name: parts[len(parts)-1]}); len(parts) > 1 {
		name.Namespace = parts[0]
	}
	return name, resource != "" && len(parts) <= 2 && !slices.Contains(parts, "")
}

// nameOf reads a key, which is PREFIX[GROUP/]RESOURCE/[NAMESPACE/]NAME. Only a group has a dot.
func nameOf(prefix string, key []byte) (name Name, valid bool) {
	path, inside := strings.CutPrefix(string(key), prefix)
	first, rest, _ := strings.Cut(path, "/")
	second, below, _ := strings.Cut(rest, "/")
	switch {
	case !inside:
		return name, false
	case strings.Contains(first, "."):
		return named(second+"."+first, below)
	case first == services:
		return named(storedAs[first+"/"+second], below)
	default:
		return named(cmp.Or(storedAs[first], first), rest)
	}
}

func (n Name) path() string { return strings.TrimPrefix(n.Namespace+"/"+n.Name, "/") }

// home is the namespace that an object is in, or that it is. For other cluster-scoped objects, its name is empty.
func (n Name) home() Name {
	if n.Resource == namespaces {
		return n
	}
	return Name{Resource: namespaces, Name: n.Namespace}
}

// definition is the CustomResourceDefinition that the object has if it is a custom resource.
func (n Name) definition() Name { return Name{Resource: definitions, Name: n.Resource} }

// group is the API group that a CustomResourceDefinition or an APIService is named after.
func (n Name) group() string {
	_, group, _ := strings.Cut(n.Name, ".")
	return group
}

// IsDefinition reports whether it names a CustomResourceDefinition.
func (n Name) IsDefinition() bool { return n.Resource == definitions }

// IsContainer reports whether deleting the object deletes others that it does not own.
func (n Name) IsContainer() bool { return n.Resource == namespaces || n.IsDefinition() }

// String is what ParseName reads.
func (n Name) String() string { return n.Resource + "/" + n.path() }

// selects reports whether a name that a user wrote can mean a stored one. The keys of built-in types have no group.
func (n Name) selects(stored Name) bool {
	if n.Namespace != stored.Namespace || n.Name != stored.Name {
		return false
	}
	word, group, _ := strings.Cut(n.Resource, ".")
	resource, storedGroup, _ := strings.Cut(stored.Resource, ".")
	builtIn := !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
	return (group == "" || group == storedGroup || (storedGroup == "" && builtIn)) &&
		slices.Contains([]string{word, word + "s", word + "es", strings.TrimSuffix(word, "y") + "ies"}, resource)
}

// choose returns the only one of the stored names that n selects, or the one that is spelled just like it.
func (n Name) choose(stored iter.Seq[Name]) (chosen Name, err error) {
	var matches []string
	for name := range stored {
		if name == n {
			return name, nil
		}
		if n.selects(name) {
			chosen, matches = name, append(matches, name.String())
		}
	}
	slices.Sort(matches)
	if len(matches) > 1 {
		return Name{}, errors.New("several types have that name: choose " + strings.Join(matches, " or "))
	}
	return chosen, nil
}
