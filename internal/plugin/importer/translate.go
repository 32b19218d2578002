package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Import is the EtcdCluster that takes over a source.
type Import struct {
	// Manifest is YAML, with a comment for each setting that was not translated. It holds no credentials.
	Manifest string
	// Warnings are the comments that the user must read before the takeover.
	Warnings []string
}

// translation is an Import in the making.
type translation struct {
	Source
	config  settings
	cluster *v1alpha1.EtcdCluster
	// command creates the Secret of spec.adopt, if the source has none that fits.
	command           string
	warnings, skipped []string
	// comments are keyed by the path of their field.
	comments map[string][]string
}

func (t *translation) warn(format string, args ...any) {
	t.warnings = append(t.warnings, fmt.Sprintf(format, args...))
}

func (t *translation) skip(format string, args ...any) {
	t.skipped = append(t.skipped, fmt.Sprintf(format, args...))
}

func (t *translation) comment(field, format string, args ...any) {
	t.comments[field] = append(t.comments[field], fmt.Sprintf(format, args...))
}

// Translate returns the EtcdCluster that takes over the source, or why there is none. If name is empty, it chooses one.
func (s Source) Translate(name string) (Import, error) {
	set := s.StatefulSet
	if etcdSigns(container(set)) == 0 {
		return Import{}, fmt.Errorf("no container of StatefulSet %s seems to run etcd", set.Name)
	}
	if set.Spec.Replicas != nil && *set.Spec.Replicas == 0 {
		return Import{}, fmt.Errorf("StatefulSet %s is scaled to 0, and only a running etcd can be taken over", set.Name)
	}
	if err := s.Refusal(); err != nil {
		return Import{}, err
	}
	t := &translation{Source: s, config: s.read(), cluster: &v1alpha1.EtcdCluster{}, comments: map[string][]string{}}
	t.cluster.Namespace, t.cluster.Name = set.Namespace, name
	for _, part := range []func() error{t.name, t.version, t.endpoints} {
		if err := part(); err != nil {
			return Import{}, err
		}
	}
	t.aliases() // the server certificate needs their names
	t.networkPolicy()
	if err := t.security(); err != nil {
		return Import{}, err
	}
	for _, part := range []func(){t.replicas, t.probes, t.storage, t.options, t.pod, t.policies, t.owners} {
		part()
	}
	manifest, err := t.manifest()
	return Import{Manifest: manifest, Warnings: t.warnings}, err
}

// maxName is the longest name of an EtcdCluster.
const maxName = 45

func (t *translation) name() error {
	if name := t.cluster.Name; name != "" {
		if len(name) > maxName || len(validation.IsDNS1035Label(name)) > 0 {
			return fmt.Errorf("%q cannot name an EtcdCluster: use at most %d lower-case letters, digits and '-', "+
				"starting with a letter", name, maxName)
		}
		if other := t.collision(name); other != "" {
			return fmt.Errorf("the objects of an EtcdCluster %s would collide with the existing %s: choose another "+
				"name", name, other)
		}
		return nil
	}
	base := strings.ReplaceAll(t.StatefulSet.Name, ".", "-")
	if base[0] <= '9' {
		base = "etcd-" + base
	}
	for n := 1; t.cluster.Name == "" || t.collision(t.cluster.Name) != ""; n++ {
		suffix := "-quorate"
		if n > 1 {
			suffix += strconv.Itoa(n)
		}
		t.cluster.Name = strings.TrimRight(base[:min(len(base), maxName-len(suffix))], "-") + suffix
	}
	return nil
}

// collision returns an existing name that a cluster of this name needs for itself, if there is one.
func (t *translation) collision(name string) string {
	needed := func(other string) bool {
		_, isMember := metadata.ParseSlot(name, other)
		return isMember || slices.Contains([]string{
			metadata.ClientServiceName(name), metadata.PeerServiceName(name), metadata.LatchName(name),
			name + "-client-tls", name + "-server-tls", name + "-peer-tls", name + "-client-ca", name + "-peer-ca",
		}, other)
	}
	configMaps, secrets := References(t.StatefulSet)
	others := slices.Concat(podNames(t.StatefulSet), t.Taken, configMaps, secrets)
	for _, svc := range t.Services {
		others = append(others, svc.Name)
	}
	if i := slices.IndexFunc(others, needed); i >= 0 {
		return others[i]
	}
	if slices.Contains(t.Taken, name) {
		return name
	}
	return ""
}

var versionIn = regexp.MustCompile(`^v?(\d+\.\d+(\.\d+)?)`)

// version keeps the source's minor version if it can, so that the takeover changes as little as possible.
func (t *translation) version() error {
	image, _, _ := strings.Cut(container(t.StatefulSet).Image, "@")
	_, tag, _ := strings.Cut(image[strings.LastIndex(image, "/")+1:], ":")
	found := versionIn.FindStringSubmatch(tag)
	if !isEtcdVersion(found) {
		found = versionIn.FindStringSubmatch(t.StatefulSet.Labels["app.kubernetes.io/version"])
	}
	if !isEtcdVersion(found) {
		t.cluster.Spec.Version = new(releases.Newest())
		t.comment("spec.version", "The image does not show the source's version, so this is the newest that Quorate "+
			"runs. You can use any that is not older than the source.")
		return nil
	}
	source := found[1]
	release := releases.Of(releases.Minor(source))
	if releases.Minor(source) == "3.4" {
		release = releases.Etcd36
	}
	if release == "" {
		return fmt.Errorf("the source runs etcd %s, but only 3.4 to %s can be taken over",
			source, releases.Minor(releases.Newest()))
	}
	if releases.Older(release, source) {
		release = source
	}
	t.cluster.Spec.Version = &release
	if release != source {
		t.comment("spec.version", "The source runs %s.", source)
	}
	return nil
}

// isEtcdVersion distinguishes an etcd version from the tag of a custom image.
func isEtcdVersion(found []string) bool { return found != nil && strings.HasPrefix(found[1], "3.") }

func (t *translation) replicas() {
	source := Replicas(t.StatefulSet)
	t.cluster.Spec.Replicas = new(min(source|1, 7))
	if *t.cluster.Spec.Replicas != source {
		t.comment("spec.replicas", "The source has %d members, but Quorate runs 1, 3, 5 or 7.", source)
	}
}

// endpoints prefers the members' own names: a Service stops leading to Pods that the fence has made unready.
func (t *translation) endpoints() error {
	set, l := t.StatefulSet, t.config.listener()
	scheme := map[bool]string{false: "http", true: "https"}[l.tls]
	adopt := &v1alpha1.AdoptSpec{}
	t.cluster.Spec.Adopt = adopt
	if t.governing() != nil {
		pods := podNames(set)
		domain := cmp.Or(t.advertisedDomain(scheme), set.Spec.ServiceName+"."+set.Namespace+".svc")
		for _, pod := range pods[:min(len(pods), 9)] {
			adopt.Endpoints = append(adopt.Endpoints, fmt.Sprintf("%s://%s.%s:%d", scheme, pod, domain, l.port))
		}
		return nil
	}
	for _, svc := range t.ClientServices() {
		if port := cmp.Or(t.exposed(&svc), l.port); len(adopt.Endpoints) < 9 {
			adopt.Endpoints = append(adopt.Endpoints, fmt.Sprintf("%s://%s.%s.svc:%d", scheme, svc.Name, svc.Namespace, port))
		}
	}
	if len(adopt.Endpoints) == 0 {
		return fmt.Errorf("no Service leads to port %d of StatefulSet %s, so the operator cannot reach it: create the "+
			"headless Service that its spec.serviceName names", l.port, set.Name)
	}
	return nil
}

// advertisedDomain returns what follows the Pod's name in the URL that it advertises, and so in its certificate. A name
// without the namespace is of no use to the operator.
func (t *translation) advertisedDomain(scheme string) string {
	set := t.StatefulSet
	for url := range strings.SplitSeq(t.config.text("advertise-client-urls"), ",") {
		parts := urlParts.FindStringSubmatch(url)
		if parts == nil || parts[1] != scheme || strings.Contains(url, unknown) {
			continue
		}
		domain, own := strings.CutPrefix(parts[2], podNames(set)[0]+".")
		if own && strings.HasPrefix(domain+".", set.Spec.ServiceName+"."+set.Namespace+".") {
			return domain
		}
	}
	return ""
}
