// Package addons installs the add-ons that every cluster needs (DNS and storage classes), and cert-manager, which only
// some tests need.
package addons

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"path/filepath"
	"text/template"
	"time"

	"github.com/quorate/quorate/hack/kube/internal/build"
	"github.com/quorate/quorate/hack/kube/internal/command"
	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/network"
	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

//go:embed manifests.yaml
var manifests string

// Values fill the manifests.
type Values struct {
	DNSService   string
	CoreDNSImage string
	// DNSCache is how many seconds DNS caches an answer. That includes "no such name": CoreDNS gives those answers the
	// same TTL, as on clusters that use Kubernetes' CoreDNS add-on (cluster/addons/dns/coredns).
	DNSCache int
}

// Render returns the manifests with the values of this cluster.
func Render(values Values) ([]byte, error) { return render(manifests, values) }

func render(text string, values any) ([]byte, error) {
	functions := template.FuncMap{"scaled": timeout.Seconds.Setting}
	parsed, err := template.New("manifests").Funcs(functions).Option("missingkey=error").Parse(text)
	if err != nil {
		return nil, fmt.Errorf("render add-ons: %w", err)
	}
	var out bytes.Buffer
	if err := parsed.Execute(&out, values); err != nil {
		return nil, fmt.Errorf("render add-ons: %w", err)
	}
	return out.Bytes(), nil
}

// Apply applies the add-ons with kubectl.
func Apply(ctx context.Context, l layout.Layout, ranges network.Ranges, artifacts build.Artifacts, dnsCache int) error {
	rendered, err := Render(Values{
		DNSService: ranges.DNSService().String(), CoreDNSImage: build.CoreDNSImage, DNSCache: dnsCache,
	})
	if err != nil {
		return err
	}
	return apply(ctx, l, artifacts, rendered, "-")
}

// WaitForDNS waits until every CoreDNS Pod runs with the configuration that was applied last.
func WaitForDNS(ctx context.Context, l layout.Layout, artifacts build.Artifacts) error {
	return wait(ctx, 180, kubectl(l, artifacts, "--namespace", "kube-system", "rollout", "status", "daemonset/coredns"))
}

// wait runs a kubectl command that takes --timeout.
func wait(ctx context.Context, limit timeout.Seconds, argv []string) error {
	return limit.Run(func(limit time.Duration) error {
		return command.Run(ctx, append(argv, "--timeout="+limit.String())...)
	})
}

// apply applies the manifests in a file or directory, or the input when it is "-".
func apply(ctx context.Context, l layout.Layout, artifacts build.Artifacts, input []byte, file string) error {
	return command.RunWithInput(ctx, bytes.NewReader(input), kubectl(l, artifacts,
		"apply", "--server-side", "--force-conflicts", "--validate=false", "-f", file)...)
}

func kubectl(l layout.Layout, artifacts build.Artifacts, args ...string) []string {
	return append([]string{
		artifacts.Kubernetes("kubectl"), "--kubeconfig", l.Kubeconfig(),
		"--cache-dir", filepath.Join(l.Dir, "kubectl-cache"),
	}, args...)
}
