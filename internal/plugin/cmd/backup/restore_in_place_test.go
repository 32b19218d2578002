package backup

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestRollbackQuestion_NamesFormerPasswords(t *testing.T) {
	if asked := rollbackQuestion(&v1alpha1.EtcdCluster{}, "revision 7"); !strings.Contains(asked, "former passwords") {
		t.Errorf("the question is %s", asked)
	}
}
