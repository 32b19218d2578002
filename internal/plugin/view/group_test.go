package view_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestBackup_OneWord(t *testing.T) {
	for want, changes := range map[view.Backup][]func(*view.Known){
		view.BackupOK:       {func(*view.Known) {}},
		view.BackupNone:     {func(k *view.Known) { k.Archives[0].Spec.ClusterName = "another" }},
		view.BackupStarting: {func(k *view.Known) { k.Archives[0].Status = v1alpha1.EtcdArchiveStatus{} }},
		view.BackupFailing:  {func(k *view.Known) { k.Archives = viewtest.In("archived").Archives }},
		view.BackupUnknown: {
			func(k *view.Known) { k.Archives, k.Unread = nil, []view.Gap{{What: view.UnreadArchives}} },
			func(k *view.Known) { k.Operator.Renewed = k.Time.Add(-time.Hour) },
		},
	} {
		for _, change := range changes {
			k := viewtest.World()
			change(k)
			c := view.Build(*k).Clusters[0]
			if said := strings.Contains(c.Text(k.Time, 0), "no backup"); c.Backup != want || said != (want == view.BackupNone) {
				t.Errorf("got %s, want %s:\n%s", c.Backup, want, c.Text(k.Time, 0))
			}
		}
	}
}

func TestOpen_DependsOnThePolicy(t *testing.T) {
	all := &metav1.LabelSelector{}
	for _, tt := range []struct {
		peer networkingv1.NetworkPolicyPeer
		open bool
	}{
		{networkingv1.NetworkPolicyPeer{PodSelector: all}, false},
		{networkingv1.NetworkPolicyPeer{NamespaceSelector: all}, true},
		{networkingv1.NetworkPolicyPeer{NamespaceSelector: all, PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}}}, false},
		{networkingv1.NetworkPolicyPeer{IPBlock: &networkingv1.IPBlock{CIDR: "0.0.0.0/0"}}, true},
	} {
		k := viewtest.In("unprotected")
		k.Clusters[0].Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{Clients: []networkingv1.NetworkPolicyPeer{tt.peer}}
		if got := view.Build(*k).Clusters[0].Open; got != tt.open {
			t.Errorf("with the client %v, open is %t", tt.peer, got)
		}
	}
}

func TestOverview_SinceIsThatOfTheCause(t *testing.T) {
	k := viewtest.In("archived")
	failed := k.Time.Add(-time.Minute)
	for i := range k.Archives[1].Status.Conditions {
		k.Archives[1].Status.Conditions[i].LastTransitionTime = metav1.NewTime(failed)
	}
	if since := view.Build(*k).Clusters[0].CauseSince(); since == nil || !since.Equal(failed) {
		t.Errorf("the backup fails since %v, want %v", since, failed)
	}
	if since := view.Build(*viewtest.In("paused")).Clusters[0].Since; since != nil {
		t.Errorf("the status does not say when the pause began, but the view says %v", since)
	}
}

func TestClient_NoRightsNeedsProof(t *testing.T) {
	k := viewtest.In("users")
	k.Clusters[0].Spec.Access.ClientSecret = new(v1alpha1.ClientSecretNoRights)
	applied := view.Build(*k).Clusters[0].Client.Permissions()
	k.Clusters[0].Generation++
	edited := view.Build(*k).Clusters[0].Client.Permissions()
	if got := []string{applied, edited}; !slices.Equal(got, []string{"none", "unknown"}) {
		t.Errorf("the permissions are %q", got)
	}
}
