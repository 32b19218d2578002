package network

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// AnnotationHelmRelease names the Helm release that an object belongs to.
const AnnotationHelmRelease = "meta.helm.sh/release-name"

// chartWithHook matches the label helm.sh/chart of Bitnami's etcd chart from version 11 on. Before each upgrade, its
// hook connects to the Pod names and removes every member that is not named after one of its Pods.
var chartWithHook = regexp.MustCompile(`^etcd-(1[1-9]|[2-9][0-9])\.`)

// removesMembers matches the manifest of a hook that runs Bitnami's script, or removes members itself.
var removesMembers = regexp.MustCompile(`etcd/preupgrade\.sh|\bmember[\s"',-]+remove\b`)

// HelmRelease is what matters in the latest revision of a Helm release. It is zero if there is none.
type HelmRelease struct {
	Name string
	// Hook is the name of a hook that removes members, if it has one.
	Hook string
}

// ManagerOf returns what may remove members through the Pod names below a Service. A suspicion can be cleared with an
// annotation, but a hook that is known to exist cannot.
func ManagerOf(c *v1alpha1.EtcdCluster, svc *corev1.Service, release HelmRelease) state.MemberManager {
	owner, chart := metav1.GetControllerOf(svc), svc.Labels["helm.sh/chart"]
	switch {
	case release.Hook != "":
		return state.MemberManager{Kind: state.ManagerHook, Name: release.Hook, Owner: release.Name}
	case IsAliasOf(c, svc), svc.Annotations[v1alpha1.AnnotationPodNames] == v1alpha1.PodNamesAllowed:
	case owner != nil:
		resource := strings.ToLower(owner.Kind)
		if group, _, grouped := strings.Cut(owner.APIVersion, "/"); grouped {
			resource += "." + group
		}
		return state.MemberManager{Kind: state.ManagerOperator, Name: owner.Name, Owner: resource}
	case release.Name == "" && chartWithHook.MatchString(chart):
		return state.MemberManager{Kind: state.ManagerChart, Name: chart}
	}
	return state.MemberManager{}
}

// maxRelease bounds an unpacked release. Its Secret holds at most 1 MiB.
const maxRelease = 32 << 20

// ParseRelease reads the Secret in which Helm 3 and 4 store one revision, as JSON in gzip in base64
// (helm.sh/helm, pkg/storage/driver/util.go).
func ParseRelease(secret *corev1.Secret) (HelmRelease, error) {
	var release struct {
		Name  string `json:"name"`
		Hooks []struct {
			Name     string   `json:"name"`
			Manifest string   `json:"manifest"`
			Events   []string `json:"events"`
		} `json:"hooks"`
	}
	unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(secret.Data["release"])))
	if err == nil {
		err = json.NewDecoder(io.LimitReader(unpacked, maxRelease)).Decode(&release)
	}
	if err != nil {
		return HelmRelease{}, fmt.Errorf("decode the Helm release in Secret %s: %w", secret.Name, err)
	}
	runsAgain := func(event string) bool { return !strings.HasSuffix(event, "-install") }
	for _, hook := range release.Hooks {
		if slices.ContainsFunc(hook.Events, runsAgain) && removesMembers.MatchString(hook.Manifest) {
			return HelmRelease{Name: release.Name, Hook: hook.Name}, nil
		}
	}
	return HelmRelease{Name: release.Name}, nil
}
