// Package monitoring tests the alerts and dashboards in config/prometheus and config/grafana.
package monitoring

import (
	"fmt"
	"os"
	"path/filepath"

	"sigs.k8s.io/yaml"
)

// Root is the top directory, from here.
const Root = "../.."

// RuleFile is the part of a PrometheusRule that Prometheus itself reads.
type RuleFile struct {
	Groups []struct {
		Name  string  `json:"name"`
		Rules []Alert `json:"rules"`
	} `json:"groups"`
}

// Alert is an alerting rule.
type Alert struct {
	Alert       string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         string            `json:"for,omitempty"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ReadAlerts reads the rules of config/prometheus. A field that is not known is an error.
func ReadAlerts(root string) (RuleFile, error) {
	var manifest struct {
		APIVersion string         `json:"apiVersion"`
		Kind       string         `json:"kind"`
		Metadata   map[string]any `json:"metadata"`
		Spec       RuleFile       `json:"spec"`
	}
	path := filepath.Join(root, "config/prometheus/alerts.yaml")
	text, err := os.ReadFile(path)
	if err != nil {
		return RuleFile{}, fmt.Errorf("read the alerts: %w", err)
	}
	if err := yaml.UnmarshalStrict(text, &manifest); err != nil {
		return RuleFile{}, fmt.Errorf("read %s: %w", path, err)
	}
	return manifest.Spec, nil
}

// All are the alerts of all groups.
func (f RuleFile) All() []Alert {
	var all []Alert
	for _, group := range f.Groups {
		all = append(all, group.Rules...)
	}
	return all
}
