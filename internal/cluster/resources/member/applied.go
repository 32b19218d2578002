package member

import (
	"encoding/json"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quantity"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// appliedSpec is the part of the spec that shapes a member Pod, as the user wrote it. It excludes the operator's own
// defaults, so that upgrading the operator alone restarts no member. The metadata is merged from all sources.
type appliedSpec struct {
	Version     string                     `json:"version"`
	Image       *v1alpha1.ImageSpec        `json:"image,omitempty"`
	Etcd        *v1alpha1.EtcdOptions      `json:"etcd,omitempty"`
	PodTemplate *v1alpha1.PodTemplate      `json:"podTemplate,omitempty"`
	Ephemeral   *v1alpha1.EphemeralStorage `json:"ephemeral,omitempty"`
	// VolumeSize, in bytes, determines the quota if the spec does not set one.
	VolumeSize  int64   `json:"volumeSize,omitempty"`
	RestartedAt *string `json:"restartedAt,omitempty"`
	// PlainClients is false in mode Disabled, where the field has no effect.
	PlainClients bool `json:"plainClients,omitempty"`

	MinTLSVersion v1alpha1.TLSVersion `json:"minTLSVersion,omitempty"`
	CipherSuites  []string            `json:"cipherSuites,omitempty"`

	// StorageClass is only set in a template. A Pod does not record it.
	StorageClass *string `json:"storageClassName,omitempty"`
}

// Applied renders the part of the spec that shapes a member Pod of the version as canonical JSON. Equivalent specs give
// equal strings, regardless of how quantities are written or flags are ordered. Compare detects other equivalences.
func Applied(c *v1alpha1.EtcdCluster, version string) string { return applied(c, version, 0) }

// AppliedOn is Applied for members with volumes of the given size in bytes, which determines their quota unless the
// spec sets one. It records the size and not the quota, so that a new default in a later operator restarts no member.
func AppliedOn(c *v1alpha1.EtcdCluster, version string, volumeSize int64) string {
	if !DerivesQuota(c) {
		volumeSize = 0
	}
	return applied(c, version, volumeSize)
}

// AsApplied reports whether the Pod would get the same record if it were created now, on volumes of the recorded size.
// If so, nothing differs. That is nearly always the case, and this check is much cheaper than Compare.
func AsApplied(c *v1alpha1.EtcdCluster, version, applied string) bool {
	return applied == AppliedOn(c, version, RecordedVolumeSize(applied))
}

// KeepImage returns the desired rendering of Applied with the Pod's current image. If the spec pins another
// version's image, no other image is known for the Pod's own version.
func KeepImage(c *v1alpha1.EtcdCluster, desired, applied string) string {
	now, err := decode(applied)
	then, _ := decode(desired)
	if err != nil || now.Version != then.Version || !pinsAnother(c, now.Version) {
		return desired
	}
	return withImage(desired, applied)
}

// KeepSizes returns the desired rendering of Applied with the quota and snapshot count that the Pod records, if the
// spec resolves to the values its etcd already has. Spelling out or removing such a default therefore changes nothing.
// The volumes have volumeSize bytes.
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
	return ptr.Deref(s.Etcd, v1alpha1.EtcdOptions{})
}

// RecordedVolumeSize returns the volume size in bytes that a Pod was rendered from, or 0 if it is not recorded.
func RecordedVolumeSize(applied string) int64 {
	var a appliedSpec
	if err := quantity.Unmarshal([]byte(applied), &a); err != nil {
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
	given, template := UserMetadata(c), v1alpha1.PodTemplate{}
	if spec.PodTemplate != nil {
		template.Spec = orNil(spec.PodTemplate.Spec)
	}
	template.Metadata = orNil(&given)
	return encode(appliedSpec{
		Version:     version,
		Image:       orNil(new(imageSpecFor(c, version))),
		Etcd:        orNil(spec.Etcd),
		PodTemplate: orNil(&template),
		Ephemeral:   spec.Storage.Ephemeral,
		VolumeSize:  volumeSize,
		RestartedAt: spec.RestartedAt,

		PlainClients:  metadata.AcceptsPlainClients(c),
		MinTLSVersion: minTLSVersion(c),
		CipherSuites:  cipherSuites(c),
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
