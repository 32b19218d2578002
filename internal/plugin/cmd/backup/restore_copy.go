package backup

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// printOmission says what a copy does not get from the original, and how to add it.
func printOmission(p *cli.Plugin, c *v1alpha1.EtcdCluster, what, field string, value any) {
	undo := cli.Change{Cluster: c, Spec: map[string]any{field: value}}
	fmt.Fprintf(p.Err, "%s does not get %s. To undo that:\n  %s\n", c.Name, what, undo.Command())
}

func dropPriorityClass(p *cli.Plugin, c *v1alpha1.EtcdCluster) {
	t := c.Spec.PodTemplate
	if t == nil || t.Spec == nil || ptr.Deref(t.Spec.PriorityClassName, "") == "" {
		return
	}
	printOmission(p, c, "PriorityClass "+*t.Spec.PriorityClassName+", with which it could preempt other Pods",
		"podTemplate", v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{PriorityClassName: t.Spec.PriorityClassName}})
	t.Spec.PriorityClassName = nil
}

func dropIssuers(p *cli.Plugin, c *v1alpha1.EtcdCluster) {
	t := c.Spec.TLS
	if t == nil || t.CertManager == nil {
		return
	}
	printOmission(p, c, "the original's Issuers, whose certificates the original would accept. Its clients need Secret "+
		certs.ClientSecretName(c.Name), "tls", v1alpha1.TLSSpec{Mode: t.Mode, CertManager: t.CertManager})
	t.Mode, t.CertManager = nil, nil
	required := tls.CipherSuiteName(tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256) // by HTTP/2, for the operator's keys
	if len(t.CipherSuites) > 0 && !slices.Contains(t.CipherSuites, required) {
		t.CipherSuites = append(t.CipherSuites, required)
	}
}

// keepAuthentication sets spec.access.authentication where the default would give the copy another state than the
// original has.
func keepAuthentication(p *cli.Plugin, c, original *v1alpha1.EtcdCluster) {
	var setting v1alpha1.Authentication
	switch {
	case permissions.KeepsAuthenticationUnasked(original) && metadata.WantsTLS(c):
		setting = v1alpha1.AuthenticationEnabled
	case permissions.DefaultsToAuthentication(c) && !permissions.WantsAuthentication(original) &&
		!permissions.HasAuthentication(original):
		setting = v1alpha1.AuthenticationDisabled
	default:
		return
	}
	c.Spec.Access = cmp.Or(c.Spec.Access, &v1alpha1.AccessSpec{})
	c.Spec.Access.Authentication = &setting
	fmt.Fprintf(p.Err, "%s gets spec.access.authentication: %s, because the default would differ from what %s has.\n",
		c.Name, setting, original.Name)
}

// dropSelectedLabels removes the labels by which an existing Service would send its clients to the copy. It returns an
// error if the labels that every cluster has are enough for that.
func dropSelectedLabels(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster, original string) error {
	var services corev1.ServiceList
	if err := p.Source.Client.List(ctx, &services, client.InNamespace(c.Namespace)); err != nil {
		fmt.Fprintf(p.Err, "A Service that selects the original by a Pod label would select %s too. That was not "+
			"checked: %s.\n", c.Name, gather.Why(err))
		return nil
	}
	before := network.MemberTarget(c)
	for _, svc := range services.Items {
		if svc.Spec.Selector[metadata.LabelCluster] == c.Name || !selectsMembers(svc, c) {
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(svc.Spec.Selector)) {
			dropLabel(p, c, key, svc.Name)
		}
		if selectsMembers(svc, c) && slices.ContainsFunc(svc.Spec.Ports, leadsToClientPort) {
			return fmt.Errorf("nothing was created: Service %s selects every etcd in the namespace, so its clients would "+
				"reach %s too. Add the label %s=%s to its selector", svc.Name, c.Name, metadata.LabelCluster, original)
		}
	}
	if c.Spec.NetworkPolicy == nil && !maps.Equal(before.Labels, network.MemberTarget(c).Labels) {
		keepProtection(ctx, p, c, before)
	}
	return nil
}

func selectsMembers(svc corev1.Service, c *v1alpha1.EtcdCluster) bool {
	return len(svc.Spec.Selector) > 0 && labels.SelectorFromSet(svc.Spec.Selector).Matches(network.MemberTarget(c).Labels)
}

func leadsToClientPort(port corev1.ServicePort) bool {
	return port.TargetPort.IntVal == metadata.ClientPort || port.TargetPort.StrVal == metadata.ClientPortName
}

func dropLabel(p *cli.Plugin, c *v1alpha1.EtcdCluster, key, service string) {
	value, has := member.UserMetadata(c).Labels[key]
	if !has {
		return
	}
	printOmission(p, c, fmt.Sprintf("the label %s=%s, by which Service %s would select it", key, value, service),
		"podTemplate", v1alpha1.PodTemplate{Metadata: &v1alpha1.PodMetadata{Labels: map[string]string{key: value}}})
	if t := c.Spec.PodTemplate; t != nil && t.Metadata != nil {
		delete(t.Metadata.Labels, key)
	}
	if m := c.Spec.InheritedMetadata; m != nil {
		delete(m.Labels, key)
	}
}

// keepProtection replaces the NetworkPolicies that would have selected the copy by a label that it does not get.
func keepProtection(ctx context.Context, p *cli.Plugin, c *v1alpha1.EtcdCluster, before network.Target) {
	var policies networkingv1.NetworkPolicyList
	if err := p.Source.Client.List(ctx, &policies, client.InNamespace(c.Namespace)); err != nil {
		fmt.Fprintf(p.Err, "A NetworkPolicy that selects those labels does not protect %s. That was not checked: %s.\n",
			c.Name, gather.Why(err))
		return
	}
	peers, restricted := network.Admitted(policies.Items, c.Namespace, before)
	if restricted && network.LeavesMembersOpen(c, []network.Target{before}, policies.Items) {
		c.Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{Clients: peers}
		fmt.Fprintf(p.Err, "NetworkPolicies protect the original by those labels, so %s gets spec.networkPolicy.\n", c.Name)
	}
}
