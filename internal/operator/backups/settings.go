package backups

import (
	"encoding/json"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quantity"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Settings are the parts of an EtcdCluster's spec that backup Pods copy.
type Settings struct {
	PodTemplate       *v1alpha1.PodTemplate       `json:"podTemplate,omitempty"`
	HelperPods        *v1alpha1.HelperPods        `json:"helperPods,omitempty"`
	Image             *v1alpha1.ImageSpec         `json:"image,omitempty"`
	InheritedMetadata *v1alpha1.InheritedMetadata `json:"inheritedMetadata,omitempty"`
}

// SettingsOf returns what the cluster's spec asks for.
func SettingsOf(c *v1alpha1.EtcdCluster) Settings {
	return Settings{
		PodTemplate: c.Spec.PodTemplate, HelperPods: c.Spec.HelperPods, Image: c.Spec.Image,
		InheritedMetadata: c.Spec.InheritedMetadata,
	}
}

// RecordedSettings returns the settings that an archive's Pods have; nil if its CronJob is nil, or records none.
func RecordedSettings(cronJob *batchv1.CronJob) *Settings {
	if cronJob == nil {
		return nil
	}
	var recorded *Settings
	if quantity.Unmarshal([]byte(cronJob.Annotations[jobs.AnnotationSettings]), &recorded) != nil {
		return nil
	}
	return recorded
}

// Record stores the settings on the archive's CronJob.
func (s Settings) Record(cronJob *batchv1.CronJob) {
	encoded, err := json.Marshal(s)
	if err != nil {
		panic(err) // they came as JSON
	}
	metadata.SetAnnotation(cronJob, jobs.AnnotationSettings, string(encoded))
}

// In returns a copy of the cluster with these settings.
func (s Settings) In(c *v1alpha1.EtcdCluster) *v1alpha1.EtcdCluster {
	c = c.DeepCopy()
	c.Spec.PodTemplate, c.Spec.Image, c.Spec.InheritedMetadata = s.PodTemplate, s.Image, s.InheritedMetadata
	c.Spec.HelperPods = s.HelperPods
	return c
}

// Equal reports whether both are the same.
func (s Settings) Equal(other Settings) bool { return equality.Semantic.DeepEqual(s, other) }
