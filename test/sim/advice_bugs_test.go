package sim

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

func TestAdvice_FixedBug(t *testing.T) {
	for _, old := range []string{"3.5.32", "3.6.17", "3.7.4"} {
		t.Run(old, func(t *testing.T) {
			w := atRestWith(t, 3, release(old))
			w.follow(advice.Follows(t, reasons.UpgradeToPatch), func(text string) {
				s := w.cluster().Status
				if *s.Version != old || len(s.Waits) > 0 || !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) ||
					meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProgressing) {
					t.Errorf("the recommendation has upgraded or held up something: %s", describeStatus(w.cluster()))
				}
				w.edit(release(w.named(text, `"version":"`)))
			})
		})
	}
	t.Run("with a digest", func(t *testing.T) {
		pinned := func(version, digit string) specEdit {
			return func(s *v1alpha1.EtcdClusterSpec) {
				s.Version, s.Image = &version, &v1alpha1.ImageSpec{Digest: new("sha256:" + strings.Repeat(digit, 64))}
			}
		}
		w := atRestWith(t, 3, pinned("3.6.17", "a"))
		w.follow(advice.Follows(t, reasons.UpgradeWithDigest), func(text string) {
			w.edit(pinned(w.named(text, "spec.version to "), "b"))
		})
	})
}
