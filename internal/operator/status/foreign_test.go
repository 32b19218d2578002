package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

func TestAvailable_ForeignClusterIDs(t *testing.T) {
	for name, tc := range map[string]struct {
		ids  []uint64
		want metav1.ConditionStatus
	}{
		"all members were restored by hand":    {[]uint64{0xbad, 0xbad, 0xbad}, metav1.ConditionUnknown},
		"a majority has the same ID":           {[]uint64{0xbad, 0xdad, 0xbad}, metav1.ConditionUnknown},
		"each has the data of another cluster": {[]uint64{0xbad, 0xdad, 0xfad}, metav1.ConditionFalse},
	} {
		t.Run(name, func(t *testing.T) {
			c := statetest.Formed(3).Build()
			c.Etcd.Serving, c.Etcd.Listed = false, false
			for i, id := range tc.ids {
				c.Members[i].Probe.ClusterID = id
				c.Etcd.WrongClusterID = append(c.Etcd.WrongClusterID, c.Members[i].Name)
			}
			c.AssessMemberHealth()
			conditions := Of(c, plan.Next(c), nil).Status.Conditions
			if got := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable); got.Status != tc.want {
				t.Errorf("Available is %s (%s), want %s", got.Status, got.Reason, tc.want)
			}
			asked := meta.FindStatusCondition(conditions, v1alpha1.ConditionActionRequired)
			if asked.Reason != v1alpha1.ReasonWrongClusterID ||
				strings.Contains(asked.Message, "--in-place") != (tc.want == metav1.ConditionUnknown) {
				t.Errorf("ActionRequired is %s: %s", asked.Reason, asked.Message)
			}
		})
	}
}
