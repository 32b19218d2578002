package view_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestUsersAreShownWithTheirRightsAndThoseInTroubleFirst(t *testing.T) {
	t.Parallel()
	k := viewtest.World()
	c := &k.Clusters[0]
	for i := range 13 {
		k.Users = append(k.Users, v1alpha1.EtcdUser{
			ObjectMeta: metav1.ObjectMeta{Namespace: "web", Name: fmt.Sprintf("u%02d", i)},
			Spec: v1alpha1.EtcdUserSpec{
				ClusterName: c.Name, ClusterNamespace: &c.Namespace,
				Permissions: []v1alpha1.Permission{{Prefix: "/a\x1b/", Access: v1alpha1.AccessRead}},
			},
			Status: v1alpha1.EtcdUserStatus{Conditions: []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}}},
		})
	}
	k.Users[0].Spec.ClusterName = "another"
	k.Users[12].Status.Conditions[0] = metav1.Condition{Type: v1alpha1.ConditionReady, Message: "not permitted"}
	text := strings.Join(strings.Fields(view.Look(*k).Clusters[0].Text(k.Time, 0)), " ")
	for _, want := range []string{"PERMISSIONS web.u12 no no - Read /a/ web.u01 yes", "2 more with", "web.u12: not permitted"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in %s", want, text)
		}
	}
}
