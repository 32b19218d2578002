package resources

import (
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

const (
	// annotationTakeOver on a recovery ConfigMap is the state.TakeOver of a move, in JSON.
	annotationTakeOver = "quorate.dev/take-over"

	sourceSecretVolume = "source-credentials"
	sourceSecretPath   = "/source-credentials"

	// SourcePasswordKey is the default key of the password in the source's Secret, and the file that the Pod reads.
	SourcePasswordKey = "password"
)

// FenceOf returns the ID of the alarm with which a restore Pod of the current spec fences its source.
func FenceOf(c *v1alpha1.EtcdCluster, r state.Recovery) uint64 {
	return state.FenceID(RecoveredMember(c, r).MemberID)
}

// ParseTakeOver decodes the progress that a recovery ConfigMap records. It is zero before the consent.
func ParseTakeOver(cm *corev1.ConfigMap) (t state.TakeOver, err error) {
	stored, found := cm.Annotations[annotationTakeOver]
	if !found {
		return t, nil
	}
	if err := json.Unmarshal([]byte(stored), &t); err != nil || t.Trial == nil || t.Fence == 0 {
		return t, fmt.Errorf("recovery ConfigMap %s/%s: %s cannot be parsed", cm.Namespace, cm.Name, annotationTakeOver)
	}
	return t, nil
}

// RecordTakeOver records the progress of a move on its recovery ConfigMap.
func RecordTakeOver(cm *corev1.ConfigMap, t state.TakeOver) {
	encoded, err := json.Marshal(t)
	if err != nil {
		panic(err) // it was decoded from JSON
	}
	setAnnotation(cm, annotationTakeOver, string(encoded))
}

// sourceFlags make a restore Pod copy a running etcd.
// Invariant: the Pod can set the fence only once the consent is on record, and only at the cluster of the trial copy.
func sourceFlags(c *v1alpha1.EtcdCluster, r state.Recovery, pod string) []string {
	urls := r.Restore.Adopt.Endpoints
	flags := []string{
		"--pod=" + c.Namespace + "/" + pod, "--owner-uid=" + string(c.UID),
		fmt.Sprint("--volume-size=", new(StorageSize(c)).Value()),
	}
	if trial := r.TakeOver.Trial; trial != nil {
		urls, flags = r.SourceURLs(), append(flags, "--take-over="+FormatID(trial.ClusterID), "--tried")
	}
	for _, url := range urls {
		flags = append(flags, "--source="+url)
	}
	if r.Restore.Adopt.ClientSecret != nil {
		flags = append(flags, "--source-secret="+sourceSecretPath)
	}
	if !SpeaksTLS(c) {
		flags = append(flags, "--without-tls")
	}
	return flags
}

// reachSource gives a restore Pod the source's credentials.
func reachSource(pod *corev1.PodSpec, a *state.Adoption) {
	pod.TerminationGracePeriodSeconds = new(int64(1)) // the fence of a canceled move stays until the Pod is gone
	if a.ClientSecret == nil {
		return
	}
	secret := corev1.LocalObjectReference{Name: a.ClientSecret.Name}
	sources := []corev1.VolumeProjection{{Secret: &corev1.SecretProjection{LocalObjectReference: secret}}}
	if key := a.ClientSecret.PasswordKey; key != nil {
		sources = append(sources, corev1.VolumeProjection{Secret: &corev1.SecretProjection{
			LocalObjectReference: secret, Items: []corev1.KeyToPath{{Key: *key, Path: SourcePasswordKey}},
		}})
	}
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: sourceSecretVolume, VolumeSource: corev1.VolumeSource{
		Projected: &corev1.ProjectedVolumeSource{Sources: sources},
	}})
	pod.Containers[0].VolumeMounts = append(pod.Containers[0].VolumeMounts,
		corev1.VolumeMount{Name: sourceSecretVolume, MountPath: sourceSecretPath, ReadOnly: true})
}
