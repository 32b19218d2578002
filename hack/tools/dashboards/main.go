// Command dashboards writes Quorate's Grafana dashboards, as JSON, to a directory:
//
//	go -C hack/tools/dashboards run . ../../../config/grafana
//
// It is a module of its own, so that the operator does not depend on Grafana's types.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: dashboards DIRECTORY")
		os.Exit(2)
	}
	for name, builder := range map[string]*dashboard.DashboardBuilder{
		"quorate-clusters.json": allClusters(), "quorate-cluster.json": oneCluster(),
	} {
		if err := write(filepath.Join(os.Args[1], name), builder); err != nil {
			fmt.Fprintln(os.Stderr, "dashboards:", err)
			os.Exit(1)
		}
	}
}

func write(path string, builder *dashboard.DashboardBuilder) error {
	board, err := builder.Build()
	if err != nil {
		return fmt.Errorf("build %s: %w", path, err)
	}
	text, err := json.MarshalIndent(board, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", path, err)
	}
	// People read the expressions, which compare: json writes < and > as numbers, for the sake of HTML.
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte(`\u003c`), []byte("<")), []byte(`\u003e`), []byte(">"))
	if err := os.WriteFile(path, append(text, '\n'), 0o644); err != nil {
		return fmt.Errorf("write the dashboard: %w", err)
	}
	return nil
}
