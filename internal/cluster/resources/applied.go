package resources

import (
	"encoding/json"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// appliedSpec is the part of the spec that shapes a member Pod, as the user wrote it. The operator's own defaults are
// not part of it, so that an upgrade of the operator alone restarts no member. The metadata is that of all sources.
type appliedSpec struct {
	Version     string                     `json:"version"`
	Image       *v1alpha1.ImageSpec        `json:"image,omitempty"`
	Etcd        *v1alpha1.EtcdOptions      `json:"etcd,omitempty"`
	PodTemplate *v1alpha1.PodTemplate      `json:"podTemplate,omitempty"`
	Ephemeral   *v1alpha1.EphemeralStorage `json:"ephemeral,omitempty"`
	// VolumeSize in bytes is what the quota follows from, where the spec gives none.
	VolumeSize  int64   `json:"volumeSize,omitempty"`
	RestartedAt *string `json:"restartedAt,omitempty"`
}

// Applied renders the part of the spec that shapes a member Pod of the version as canonical JSON: equal wishes give
// equal strings, whatever the notation of a quantity or the order of flags. Compare finds what else comes to the same.
func Applied(c *v1alpha1.EtcdCluster, version string) string { return applied(c, version, 0) }

// AppliedOn is Applied for members with volumes of so many bytes, from which their quota follows unless the spec gives
// one. The size and not the quota is in it: another default rule, in a later operator, restarts no member.
func AppliedOn(c *v1alpha1.EtcdCluster, version string, volumeSize int64) string {
	if !DerivesQuota(c) {
		volumeSize = 0
	}
	return applied(c, version, volumeSize)
}

// AsApplied reports whether the Pod would record just the same if it were created now, on volumes of the recorded size.
// Then nothing differs, which is so nearly always, and takes a fraction of what Compare does.
func AsApplied(c *v1alpha1.EtcdCluster, version, applied string) bool {
	return applied == AppliedOn(c, version, RecordedVolumeSize(applied))
}

// KeepImage is what is desired of a Pod, a rendering of Applied, with the image that it has: where the spec names the
// digest of another version's image, nobody knows another one of the Pod's own version.
func KeepImage(c *v1alpha1.EtcdCluster, desired, applied string) string {
	now, err := decode(applied)
	then, _ := decode(desired)
	if err != nil || now.Version != then.Version || !pinsAnother(c, now.Version) {
		return desired
	}
	return withImage(desired, applied)
}

// KeepSizes is what is desired of a Pod, a rendering of Applied, with the quota and the snapshot count as the Pod
// records them, where the spec comes to what its etcd has: to write such a default out, or to remove it, changes
// nothing. The volumes have volumeSize bytes.
func KeepSizes(c *v1alpha1.EtcdCluster, desired string, p state.Pod, volumeSize int64) string {
	now, errNow := decode(p.Applied)
	then, errThen := decode(desired)
	if errNow != nil || errThen != nil {
		return desired
	}
	has, gets := now.options(), then.options()
	if QuotaBackendBytes(c, volumeSize) == p.Quota {
		gets.QuotaBackendBytes = has.QuotaBackendBytes
	}
	if boundsOn(c, volumeSize).count == boundsOf(p.Args).count {
		gets.SnapshotCount = has.SnapshotCount
	}
	then.Etcd = orNil(&gets)
	return encode(then)
}

func (s appliedSpec) options() v1alpha1.EtcdOptions {
	if s.Etcd == nil {
		return v1alpha1.EtcdOptions{}
	}
	return *s.Etcd
}

// RecordedVolumeSize is the size of the volumes, in bytes, in what a Pod was rendered from; 0 when it is not in it.
func RecordedVolumeSize(applied string) int64 {
	var a appliedSpec
	if err := json.Unmarshal([]byte(applied), &a); err != nil {
		return 0
	}
	return a.VolumeSize
}

func applied(c *v1alpha1.EtcdCluster, version string, volumeSize int64) string {
	spec := c.Spec.DeepCopy()
	if spec.Etcd != nil {
		slices.SortFunc(spec.Etcd.ExtraArgs, func(a, b v1alpha1.ExtraArg) int {
			return strings.Compare(a.Name, b.Name)
		})
	}
	metadata, template := userMetadata(c), v1alpha1.PodTemplate{}
	if spec.PodTemplate != nil {
		template.Spec = orNil(spec.PodTemplate.Spec)
	}
	template.Metadata = orNil(&metadata)
	if pinsAnother(c, version) {
		spec.Image.Digest = nil
	}
	return encode(appliedSpec{
		Version:     version,
		Image:       orNil(spec.Image),
		Etcd:        orNil(spec.Etcd),
		PodTemplate: orNil(&template),
		Ephemeral:   spec.Storage.Ephemeral,
		VolumeSize:  volumeSize,
		RestartedAt: spec.RestartedAt,
	})
}

func encode(s appliedSpec) string {
	b, err := json.Marshal(s)
	if err != nil {
		// Only unsupported Go types fail to marshal, and the API has none.
		panic("marshal the applied spec: " + err.Error())
	}
	return string(b)
}

// orNil is nil for a struct in which nothing is set.
func orNil[T any](p *T) *T {
	var zero T
	if p == nil || equality.Semantic.DeepEqual(*p, zero) {
		return nil
	}
	return p
}
