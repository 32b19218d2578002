package backups

import (
	"context"
	"encoding/json"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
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

// ReadSettings returns the settings that the archive's Pods have; nil if none are recorded.
func ReadSettings(ctx context.Context, cached client.Reader, a *v1alpha1.EtcdArchive) (*Settings, error) {
	keeper := &batchv1.CronJob{}
	err := cached.Get(ctx, client.ObjectKey{Namespace: a.Namespace, Name: jobs.ArchiveKeeperName(a.Name)}, keeper)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read the archive's CronJob: %w", err)
	}
	var recorded *Settings
	if json.Unmarshal([]byte(keeper.Annotations[jobs.AnnotationSettings]), &recorded) != nil {
		recorded = nil
	}
	return recorded, nil
}

// Record stores the settings on the archive's CronJob.
func (s Settings) Record(keeper *batchv1.CronJob) {
	encoded, err := json.Marshal(s)
	if err != nil {
		panic(err) // they came as JSON
	}
	metadata.SetAnnotation(keeper, jobs.AnnotationSettings, string(encoded))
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

// Choose returns the settings for an archive's Pods, or else what is wrong with the only ones there are. Broken means
// that its Pods do not run with the recorded settings, so that any valid change is worth trying.
// Invariant: working backup Pods get new settings only after the members run with them. A refused spec, or one that no
// node can run, then stops no backup.
func Choose(c *v1alpha1.EtcdCluster, recorded *Settings, broken bool) (_ Settings, faults []string) {
	asked := SettingsOf(c)
	if recorded != nil && (recorded.Equal(asked) || (!broken && !proven(c))) {
		return *recorded, nil
	}
	alone := asked.In(&v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name}})
	faults = append(member.Validate(alone, ptr.Deref(c.Status.Version, "")), member.ValidateBeside(alone)...)
	if len(faults) > 0 && recorded != nil {
		return *recorded, nil
	}
	return asked, faults
}

// proven reports whether the members run with the current spec.
func proven(c *v1alpha1.EtcdCluster) bool {
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == c.Generation
}
