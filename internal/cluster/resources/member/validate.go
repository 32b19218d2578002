package member

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/window"
)

// findings are what is wrong with a spec, one sentence each.
type findings []string

func (f *findings) addf(field, format string, args ...any) {
	*f = append(*f, field+" "+fmt.Sprintf(format, args...))
}

// Validate checks what the API's CEL rules cannot: values that etcd or Kubernetes would reject only when the member is
// created, too late for immediate feedback. The version is the one to run, which the spec may leave unset. Each message
// names the field, what is wrong, and what to do. No messages means that the spec is valid.
func Validate(c *v1alpha1.EtcdCluster, version string) []string {
	if !releases.IsSupported(version) {
		return []string{fmt.Sprintf("spec.version %q is not supported: use a release of %s", version, releases.ListMinors())}
	}
	var f findings
	if e := c.Spec.Etcd; e != nil {
		f.extraArgs(e.ExtraArgs, releases.Minor(version))
		f.wholeMilliseconds("spec.etcd.heartbeatInterval", e.HeartbeatInterval)
		f.wholeMilliseconds("spec.etcd.electionTimeout", e.ElectionTimeout)
		f.compaction(e.AutoCompaction)
	}
	if t := c.Spec.PodTemplate; t != nil && t.Metadata != nil {
		f.labels("spec.podTemplate.metadata.labels", t.Metadata.Labels)
		f.keys("spec.podTemplate.metadata.annotations", t.Metadata.Annotations)
	}
	f.podSpec(PodTemplateSpec(c))
	f.memoryMedium(c)
	return f
}

// ValidateBeside checks the parts of the spec that do not shape a member or cannot harm one. It returns nil if they are
// valid.
func ValidateBeside(c *v1alpha1.EtcdCluster) []string {
	var f findings
	if e := c.Spec.Etcd; e != nil && (!metadata.WantsTLS(c) || e.HTTPPort != nil) {
		f.pings(e.ExtraArgs)
	}
	if m := c.Spec.InheritedMetadata; m != nil {
		f.labels("spec.inheritedMetadata.labels", m.Labels)
		f.keys("spec.inheritedMetadata.annotations", m.Annotations)
		f.podAnnotations("spec.inheritedMetadata.annotations", m.Annotations, metadata.MaxInherited)
	}
	if t := c.Spec.PodTemplate; t != nil && t.Metadata != nil {
		f.podAnnotations("spec.podTemplate.metadata.annotations", t.Metadata.Annotations, maxAnnotations)
	}
	if h := c.Spec.HelperPods; h != nil {
		f.helperPods(*h)
	}
	if s := c.Spec.ClientService; s != nil {
		f.clientService(s)
		f.aliases(c.Name, s.Aliases)
	}
	if m := c.Spec.Maintenance; m != nil {
		// Any time does, to find schedules that name no time at all.
		if _, err := window.Parse(m.Window, time.Unix(0, 0)); err != nil {
			f.addf("spec.maintenance.window", "is invalid: %s", err)
		}
	}
	return f
}

func (f *findings) wholeMilliseconds(field string, d *metav1.Duration) {
	if d != nil && d.Duration%time.Millisecond != 0 {
		f.addf(field, "is %s, but etcd takes milliseconds: use a whole number of milliseconds", d.Duration)
	}
}

func (f *findings) compaction(a *v1alpha1.AutoCompaction) {
	if a == nil {
		return
	}
	if problem := compactionProblem(*a); problem != "" {
		f.addf("spec.etcd.autoCompaction.retention", "is %q: %s", a.Retention, problem)
	}
}

// compactionProblem says what is wrong with a retention that the API server accepts.
func compactionProblem(a v1alpha1.AutoCompaction) string {
	if a.Mode == v1alpha1.AutoCompactionPeriodic {
		if d, err := time.ParseDuration(a.Retention); err != nil || d <= 0 {
			return "use a positive duration such as 10h, or remove autoCompaction"
		}
		return ""
	}
	if n, err := strconv.ParseInt(a.Retention, 10, 64); err != nil || n < 1 {
		return fmt.Sprintf("use a number of revisions from 1 to %d", math.MaxInt64)
	}
	return ""
}

func (f *findings) clientService(s *v1alpha1.ClientServiceSpec) {
	f.labels("spec.clientService.labels", s.Labels)
	f.keys("spec.clientService.annotations", s.Annotations)
	if s.LoadBalancerClass != nil && ptr.Deref(s.Type, "") != corev1.ServiceTypeLoadBalancer {
		f.addf("spec.clientService.loadBalancerClass", "requires type LoadBalancer: set that type, or remove the class")
	}
}

func (f *findings) labels(field string, labels map[string]string) {
	f.keys(field, labels)
	for _, key := range sortedKeys(labels) {
		if errs := validation.IsValidLabelValue(labels[key]); len(errs) > 0 {
			f.addf(field, "sets %s to %q: %s", key, labels[key], strings.Join(errs, "; "))
		}
	}
}

func (f *findings) keys(field string, values map[string]string) {
	for _, key := range sortedKeys(values) {
		// A prefix in upper case is let through here; the API server decides.
		if errs := validation.IsQualifiedName(strings.ToLower(key)); len(errs) > 0 {
			f.addf(field, "has the key %q: %s", key, strings.Join(errs, "; "))
		}
	}
}

// maxAnnotations limits the size in bytes of a Pod's annotations from podTemplate. The operator records a second copy
// next to its own, and Kubernetes allows 256 KiB in total (k8s.io/apimachinery pkg/api/validation,
// TotalAnnotationSizeLimitB).
const maxAnnotations = 64 << 10

func (f *findings) podAnnotations(field string, annotations map[string]string, most int) {
	for _, key := range sortedKeys(annotations) {
		if strings.HasPrefix(key, corev1.DeprecatedAppArmorBetaContainerAnnotationKeyPrefix) {
			f.addf(field, "has the key %q, which cannot be changed on a running Pod: set "+
				"podTemplate.spec.securityContext.appArmorProfile instead", key)
		}
	}
	if total := metadata.AnnotationsSize(annotations); total > most {
		f.addf(field, "is %d bytes long: shorten it to %d or less", total, most)
	}
}

// memoryMedium: a tmpfs is charged to the container that writes it. When it may grow beyond the memory limit, the
// member is killed over its own data, and again at each restart.
func (f *findings) memoryMedium(c *v1alpha1.EtcdCluster) {
	limit := MemoryOfData(c)
	if limit == 0 || c.Spec.Storage.Ephemeral.SizeLimit == nil {
		return // plan warns of what has no limit of its own, as it was always accepted
	}
	if sizeLimit := c.Spec.Storage.Ephemeral.SizeLimit; limit <= sizeLimit.Value() {
		f.addf("spec.storage.ephemeral.sizeLimit", "is %s and counts as memory, but the memory limit is %s: "+
			"raise resources.limits.memory above it, or lower sizeLimit", sizeLimit.String(),
			PodTemplateSpec(c).Resources.Limits.Memory())
	}
}

// MemoryOfData returns the memory limit in bytes of members that keep their data in memory, and 0 for all others.
func MemoryOfData(c *v1alpha1.EtcdCluster) int64 {
	e := c.Spec.Storage.Ephemeral
	if e == nil || ptr.Deref(e.Medium, v1alpha1.EphemeralDisk) != v1alpha1.EphemeralMemory {
		return 0
	}
	limits := ContainerResources(PodTemplateSpec(c).Resources).Limits
	return limits.Memory().Value()
}

func sortedKeys[K ~string, V any](m map[K]V) []K {
	return slices.Sorted(maps.Keys(m))
}

func (f *findings) aliases(cluster string, names []string) {
	for _, name := range names {
		if certs.IsReservedService(cluster, name) {
			f.addf("spec.clientService.aliases", "lists %s, which is one of the cluster's own Services: remove it", name)
		}
	}
}
