package cli

import (
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/pflag"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// PodOptions make a temporary Pod comply with its namespace's policies, where no EtcdCluster says how.
type PodOptions struct {
	Labels map[string]string
	// helperPods is a spec.helperPods in YAML or JSON.
	helperPods string
}

// AddFlags adds --pod-labels and --helper-pods.
func (o *PodOptions) AddFlags(flags *pflag.FlagSet) {
	flags.StringToStringVar(&o.Labels, "pod-labels", nil, "labels of a temporary Pod, for policies to match; "+
		"with --user, always connect through one")
	flags.StringVar(&o.helperPods, "helper-pods", "", "resources, serviceAccountName and env of a temporary Pod, in the "+
		"format of an EtcdCluster's spec.helperPods")
}

// Arguments repeats the flags, for a printed command.
func (o *PodOptions) Arguments() []string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(o.Labels)) {
		words = append(words, "--pod-labels", name+"="+o.Labels[name])
	}
	if o.helperPods != "" {
		words = append(words, "--helper-pods", o.helperPods)
	}
	return words
}

// ApplyTo changes the spec that a temporary Pod is built from.
func (o *PodOptions) ApplyTo(c *v1alpha1.EtcdCluster) error {
	if len(o.Labels) > 0 {
		m := metadata.InheritedMetadata(c)
		m.Labels = metadata.Merge(m.Labels, o.Labels)
		c.Spec.InheritedMetadata = &m
	}
	if o.helperPods == "" {
		return nil
	}
	c.Spec.HelperPods = &v1alpha1.HelperPods{}
	if err := yaml.UnmarshalStrict([]byte(o.helperPods), c.Spec.HelperPods); err != nil {
		return fmt.Errorf("--helper-pods is not a valid EtcdCluster spec.helperPods: %w", err)
	}
	return nil
}
