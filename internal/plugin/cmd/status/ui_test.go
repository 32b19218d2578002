package status

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/plugin/cli/clitest"
	"github.com/quorate/quorate/test/kubetest"
)

// This fetches the page as a browser does.
func TestUI_ShowsRequestedNamespaces(t *testing.T) {
	elsewhere := clitest.Demo()
	elsewhere.Namespace, elsewhere.Name = "storage", "other"
	for name, all := range map[string]bool{"-n shop": false, "-n shop -A": true} {
		t.Run(name, func(t *testing.T) {
			p, _ := clitest.New(t, clitest.Demo(), "")
			said := &clitest.Buffer{}
			p.Out, p.Err, p.Source.Client = said, said, kubetest.New(t, clitest.Demo(), elsewhere)
			p.Overrides.CurrentContext, p.Overrides.Context.Namespace = "test", "shop"
			ctx, stop := context.WithTimeout(t.Context(), 20*time.Second)
			defer stop()
			ended := make(chan error, 1)
			go func() { ended <- serveUI(ctx, p, uiOptions{all: all, noBrowser: true}) }()
			for !strings.Contains(said.String(), "\n") && ctx.Err() == nil {
				time.Sleep(10 * time.Millisecond)
			}
			address, _, _ := strings.Cut(said.String(), "\n")
			page := get(ctx, t, address)
			if !strings.Contains(page, "shop/demo") || strings.Contains(page, "storage/other") != all {
				t.Errorf("all namespaces: want %t, the page is\n%s", all, page)
			}
			stop()
			if err := <-ended; err != nil {
				t.Error(err)
			}
		})
	}
}

func get(ctx context.Context, t *testing.T, address string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }() // it was only read
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
