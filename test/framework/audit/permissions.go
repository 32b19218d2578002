package audit

import (
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
)

// Permission is one verb on one resource that a role grants.
type Permission struct {
	Verb  string
	Group string
	// Resource is "pods" or, with a subresource, "pods/status".
	Resource string
	// Namespace is where it holds; empty means everywhere.
	Namespace string
	// Name is the only object for which it holds; empty means all.
	Name string
}

// String is "get pods" or, with what is set, "get leases of coordination.k8s.io named demo in namespace ns".
func (r Permission) String() string {
	var s strings.Builder
	s.WriteString(r.Verb + " " + r.Resource)
	for _, part := range []struct{ word, value string }{
		{" of ", r.Group}, {" named ", r.Name}, {" in namespace ", r.Namespace},
	} {
		if part.value != "" {
			s.WriteString(part.word + part.value)
		}
	}
	return s.String()
}

// Covers reports whether the right allows the request.
func (r Permission) Covers(q Request) bool {
	return r.Verb == q.Verb && r.Group == q.Group && r.Resource == q.Resource &&
		(r.Namespace == "" || r.Namespace == q.Namespace) && (r.Name == "" || r.Name == q.Name)
}

// Rights are what rules grant in a namespace, or everywhere when it is empty. A wildcard is an error: nobody can use
// all that it grants. So is a URL of no resource, because requests for those are not compared.
func Rights(rules []rbacv1.PolicyRule, namespace string) ([]Permission, error) {
	var permissions []Permission
	for _, rule := range rules {
		if len(rule.NonResourceURLs) > 0 {
			return nil, fmt.Errorf("the URLs %v are granted: whether they are used is not known", rule.NonResourceURLs)
		}
		names := rule.ResourceNames
		if len(names) == 0 {
			names = []string{""}
		}
		for _, group := range rule.APIGroups {
			for _, resource := range rule.Resources {
				for _, verb := range rule.Verbs {
					for _, name := range names {
						permissions = append(permissions, Permission{verb, group, resource, namespace, name})
					}
				}
			}
		}
	}
	for _, r := range permissions {
		if strings.Contains(r.Verb+r.Group+r.Resource, "*") {
			return nil, fmt.Errorf("the right to %s has a wildcard: name what is used", r)
		}
	}
	return permissions, nil
}

// Findings are how rights and requests differ.
type Findings struct {
	// Unused are rights that allowed no request.
	Unused []Permission
	// Refused are forbidden requests, the first of each kind.
	Refused []Request
	// Unexplained are requests that were granted by none of the rights, the first of each kind.
	Unexplained []Request
}

// Compare compares what was granted with what was asked for. A request that was refused because its namespace is being
// removed says nothing about rights.
func Compare(granted []Permission, requests []Request) Findings {
	var f Findings
	used := map[Permission]bool{}
	seen := map[Permission]bool{}
	for _, q := range requests {
		if passing(q.Refused) || q.Resource == "" {
			continue
		}
		covered := false
		for _, r := range granted {
			if r.Covers(q) {
				used[r], covered = true, true
			}
		}
		// Requests are of one kind when they want the same of the same resource, whatever the namespace.
		kind := Permission{Verb: q.Verb, Group: q.Group, Resource: q.Resource}
		switch {
		case q.Refused != "" && !seen[kind]:
			seen[kind] = true
			f.Refused = append(f.Refused, q)
		case q.Refused == "" && !covered && !seen[kind]:
			seen[kind] = true
			f.Unexplained = append(f.Unexplained, q)
		}
	}
	f.Unused = slices.DeleteFunc(slices.Clone(granted), func(r Permission) bool { return used[r] })
	return f
}

// passing reports whether no permission would have prevented a refusal.
func passing(refused string) bool {
	return slices.ContainsFunc([]string{
		"because it is being terminated", // the namespace
		// Tests cause these on purpose.
		"exceeded quota: ",
		"failed quota: memory: must specify",
		"minimum memory usage per Container", // a LimitRange
		"ValidatingAdmissionPolicy 'e2e-",    // never one of Quorate's policies
		"no PriorityClass with name ",
		"only dynamically provisioned pvc can be resized",
		"node didn't have enough allocatable resources",
		// OwnerReferencesPermissionEnforcement learns of a new CRD within half a minute.
		"cannot find RESTMapping for APIVersion quorate.dev/",
	}, func(text string) bool { return strings.Contains(refused, text) })
}
