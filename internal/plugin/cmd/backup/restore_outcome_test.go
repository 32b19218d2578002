package backup

import (
	"context"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestOutcome_IsOnlyThatOfItsOwnRequest(t *testing.T) {
	requests := map[string]*v1alpha1.RestoreSpec{
		"ours":  {To: &v1alpha1.RestoreTarget{BackupName: new("one")}, Replaces: new("old")},
		"other": {To: &v1alpha1.RestoreTarget{BackupName: new("two")}, Replaces: new("old")},
	}
	// Each observation is spec.restore, the cluster ID, and the status of Ready. Only the last one ends the wait.
	for observations, canceled := range map[string]bool{
		"ours old True, ours new False, ours new True":  false,
		"ours new False, none new False, none new True": false,
		"ours old True, none old True":                  true,
		"ours old True, other new True":                 true,
		"ours old True, none new True":                  true,
		"ours new False, other newer True":              true,
	} {
		o, list := outcome{wanted: requests["ours"]}, strings.Split(observations, ", ")
		for i, observation := range list {
			words, c := strings.Fields(observation), servingCluster()
			c.Spec.Restore, c.Status.ClusterID = requests[words[0]], &words[1]
			c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionStatus(words[2])}}
			if _, done := o.done(c); done != (i == len(list)-1) {
				t.Errorf("%s: done is %t at %s", observations, done, observation)
			}
		}
		if o.canceled != canceled {
			t.Errorf("%s: canceled is %t", observations, o.canceled)
		}
	}
}

func TestRestore_FailsIfItsRequestIsReverted(t *testing.T) {
	for name, flags := range map[string][]string{"in place": inPlace, "a new cluster": nil} {
		t.Run(name, func(t *testing.T) {
			w := newFileWorld(t, archiveSince2026())
			if flags != nil {
				w = newFileWorld(t, archiveSince2026(), servingCluster())
			}
			w.plugin.Source.Client = interceptor.NewClient(w, interceptor.Funcs{
				Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
					if w.cluster() != nil && len(w.api.Writes) > 0 {
						w.setRestore(nil)
					}
					return api.Get(ctx, key, obj)
				},
			})
			said, err := w.run(t.Context(), append([]string{"--archive=demo", "--no-check"}, flags...)...)
			if err == nil || !strings.Contains(said, "canceled the restore") || strings.Contains(said, "serving the restored") {
				t.Errorf("said:\n%s", said)
			}
		})
	}
}
