package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/pflag"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// podOptions make a temporary Pod comply with its namespace's policies, where no EtcdCluster says how.
type podOptions struct {
	labels map[string]string
	// helperPods is a spec.helperPods in YAML or JSON.
	helperPods string
}

func (o *podOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringToStringVar(&o.labels, "pod-labels", nil, "labels of a temporary Pod, for policies to match; "+
		"with --user, always connect through one")
	flags.StringVar(&o.helperPods, "helper-pods", "", "resources, serviceAccountName and env of a temporary Pod, in the "+
		"format of an EtcdCluster's spec.helperPods")
}

// arguments repeats the flags, for a printed command.
func (o *podOptions) arguments() []string {
	var words []string
	for _, name := range slices.Sorted(maps.Keys(o.labels)) {
		words = append(words, "--pod-labels", name+"="+o.labels[name])
	}
	if o.helperPods != "" {
		words = append(words, "--helper-pods", o.helperPods)
	}
	return words
}

// applyTo changes the spec that a temporary Pod is built from.
func (o *podOptions) applyTo(c *v1alpha1.EtcdCluster) error {
	if len(o.labels) > 0 {
		m := metadata.InheritedMetadata(c)
		m.Labels = metadata.Merge(m.Labels, o.labels)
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

// explainRefusal adds what to do if a policy of the namespace rejects a temporary Pod.
func explainRefusal(err error) error {
	switch reasons.OfError(err).Reason {
	case reasons.LimitExceeded.Reason, reasons.QuotaExceeded.Reason, reasons.PolicyViolated.Reason:
		return fmt.Errorf("%w. To make the Pod comply, set --pod-labels, or resources and serviceAccountName in "+
			"--helper-pods", err)
	default:
		return err
	}
}
