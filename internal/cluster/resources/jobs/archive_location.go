package jobs

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// LocationOf identifies the storage that an archive's spec names: its folder and its server. It has no credential, and
// nothing that may change while the data stays. It is part of a stored format.
func LocationOf(a *v1alpha1.EtcdArchive) string {
	return locationAt(a.Spec.Destination, a.Namespace+"/"+a.Name)
}

// LocationOfPod is the same for the arguments of a backup Pod; "" if they name no storage.
func LocationOfPod(pod *corev1.PodSpec) string {
	var d v1alpha1.ArchiveDestination
	destination, _ := flagOf(pod, "--destination")
	if json.Unmarshal([]byte(destination), &d) != nil {
		return ""
	}
	folder, _ := flagOf(pod, "--folder")
	return locationAt(d, folder)
}

func locationAt(d v1alpha1.ArchiveDestination, folder string) string {
	location := DescribeLocation(v1alpha1.ArchiveLocation{Destination: d, Folder: folder})
	endpoint := endpointOf(d)
	if endpoint == nil || *endpoint == "" {
		return location
	}
	server, err := url.Parse(*endpoint)
	if err != nil {
		return location + " at an invalid endpoint"
	}
	return location + " at " + server.Scheme + "://" + strings.ToLower(server.Host)
}

func endpointOf(d v1alpha1.ArchiveDestination) *string {
	switch {
	case d.S3 != nil:
		return d.S3.Endpoint
	case d.GCS != nil:
		return d.GCS.Endpoint
	case d.Azure != nil:
		return d.Azure.Endpoint
	default:
		return nil
	}
}

// StorageSettings identifies how an archive's Pods reach the storage, and what they must record there. It is part of a
// stored format.
func StorageSettings(a *v1alpha1.EtcdArchive) string {
	settings := []any{a.Spec.Destination, a.Spec.ServiceAccountName, a.Spec.Encryption, supersedesFlags(a)}
	encoded, err := json.Marshal(settings)
	if err != nil {
		panic(err) // they came as JSON
	}
	return metadata.ShortHash(string(encoded))
}

// flagOf returns a flag of the backup program. An injector of secrets may have moved the command into the arguments.
func flagOf(pod *corev1.PodSpec, name string) (value string, found bool) {
	for _, container := range pod.Containers {
		for _, argument := range slices.Concat(container.Command, container.Args) {
			if value, found := strings.CutPrefix(argument, name+"="); found && container.Name == ArchiveContainer {
				return value, true
			}
		}
	}
	return "", false
}
