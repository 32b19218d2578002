//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/contents"
)

func TestUser_PasswordsOverlapUntilRevoked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("app", c, may(v1alpha1.AccessReadWrite, "/app/"))
	c.ready()
	a := w.application("app", c)
	rotate := func(rotation string, overlap time.Duration) map[string]string {
		w.editUser("app", func(s *v1alpha1.EtcdUserSpec) {
			s.Password = &v1alpha1.UserPassword{Rotation: &rotation, Overlap: &metav1.Duration{Duration: overlap}}
		})
		w.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
		return a.values()
	}
	signsIn := func(when string, want bool, secrets ...map[string]string) {
		t.Helper()
		for _, s := range secrets {
			_, err := a.etcd().Authenticate(w.ctx, s["username"], s["password"])
			if want && err != nil || !want && !errors.Is(err, rpctypes.ErrAuthFailed) {
				t.Errorf("%s, the password of %s gives %v, and should work: %t", when, s["username"], err, want)
			}
		}
	}
	first, second, third := rotate("a", time.Hour), rotate("b", time.Hour), rotate("a", time.Hour)
	w.awaitOverlap("app", true)
	signsIn("after a rotation and its revert", true, first, second, third)

	signsIn("without an overlap", true, third, rotate("a", 0))
	signsIn("without an overlap", false, first, second)

	fourth := rotate("c", 5*time.Second)
	w.eventually("waiting until the overlap has ended", settle, func(ctx context.Context) string {
		if _, err := a.etcd().Authenticate(ctx, third["username"], third["password"]); !errors.Is(err, rpctypes.ErrAuthFailed) {
			return fmt.Sprint("the old password gives ", err)
		}
		return ""
	})
	w.awaitOverlap("app", false)
	signsIn("after the overlap", true, fourth)

	fifth := rotate("d", 0)
	if signsIn("after a rotation without overlap", false, fourth); fifth["username"] != first["username"] {
		t.Errorf("the user name is %s, want %s again", fifth["username"], first["username"])
	}
	signsIn("in the end", true, fifth)
	a.isLimitedTo("/app/")
}

// awaitOverlap waits until the status says that a previous password is valid, or that none is.
func (w *world) awaitOverlap(user string, running bool) {
	w.t.Helper()
	w.eventually(fmt.Sprintf("waiting until an overlap is running: %t", running), settle, func(ctx context.Context) string {
		u, err := w.user(ctx, user)
		if err != nil || (u.Status.PreviousPasswordExpires != nil) != running {
			return fmt.Sprintf("the previous password expires at %v (%v)", u.Status.PreviousPasswordExpires, err)
		}
		return ""
	})
}

func TestArchive_KeepsRunningThroughCARotation(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, withTLS(clientGrace(2*time.Second))))
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	w.archived("demo")
	before, old := w.archivers(), c.credentials()
	c.edit(withTLS(caRotation("once")))
	c.rotated(old)
	rotated := time.Now()
	c.fill()
	w.eventually("waiting until later writes are archived", settle, func(context.Context) string {
		var found contents.Archive
		w.must(json.Unmarshal([]byte(w.runPlugin("archive", "list", "demo", "--output=json")), &found))
		if newest := found.Lineages[0].Newest; newest == nil || newest.Time.Before(rotated) {
			return fmt.Sprintf("the newest state is %+v", newest)
		}
		return ""
	})
	if after := w.archivers(); after != before {
		t.Errorf("the archiver was %s, and is %s", before, after)
	}
	w.complete("demo")
}
