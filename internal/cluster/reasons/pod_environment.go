package reasons

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// ofUncreatedContainer quotes the kubelet's error. The container runtime's API takes only UTF-8, and the kubelet does
// not say which value is something else. The usual cause is a key that was pasted into a Secret's data without base64:
// many keys are valid base64 themselves, so the API server decodes them to random bytes.
func ofUncreatedContainer(pod *corev1.Pod, container, message string) Problem {
	secrets := secretsInEnvironment(pod, container)
	if !strings.Contains(message, "invalid UTF-8") || len(secrets) == 0 {
		return PodNotStarting.With(message)
	}
	names := strings.Join(secrets, " or ")
	return PodNotStarting.With("a value in Secret " + names + " is not text: it lacks base64 encoding, or is a file in " +
		"UTF-16, as PowerShell writes them (" + message + ")").Do(EncodeSecret.With(names))
}

// secretsInEnvironment names the Secrets from which a container gets environment variables.
func secretsInEnvironment(pod *corev1.Pod, container string) []string {
	var names []string
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name != container {
			continue
		}
		for _, from := range c.EnvFrom {
			if from.SecretRef != nil {
				names = append(names, from.SecretRef.Name)
			}
		}
		for _, v := range c.Env {
			if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
				names = append(names, v.ValueFrom.SecretKeyRef.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
