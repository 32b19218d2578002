package view

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestIsArchiveStarting_WhileItsClusterHasNotStarted(t *testing.T) {
	archiving := &metav1.Condition{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNoCluster}
	if !isArchiveStarting(archiving, v1alpha1.EtcdArchiveStatus{}) {
		t.Error("a new archive is shown as failing")
	}
	if isArchiveStarting(archiving, v1alpha1.EtcdArchiveStatus{RecoverableFrom: new(metav1.Now())}) {
		t.Error("an archive that has stopped is shown as starting")
	}
}
