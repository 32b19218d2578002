// Package browser tests the `kubectl quorate ui` page in a real Chromium. It is a separate module, so that nothing else
// depends on the browser driver.
package browser

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os/exec"
	"sync"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/quorate/quorate/internal/plugin/ui"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/page"
)

// world is the clusters that the page shows. It may change while the page is open.
type world struct {
	mu    sync.Mutex
	known *view.Known
}

func (w *world) set(k *view.Known) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.known = k
}

// look shows all clusters, or the one that has the name.
func (w *world) look(_ context.Context, at page.Place) (view.Overview, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.known == nil {
		return view.Overview{}, errors.New("dial tcp 192.0.2.1:6443: connect: connection refused")
	}
	o := view.Build(*w.known)
	for _, c := range o.Clusters {
		if at.Name == c.Name && at.Namespace == c.Namespace {
			o.Clusters = []view.Cluster{c}
		}
	}
	return o, nil
}

// serve serves the page on loopback, and returns its address.
func (w *world) serve() (address string, stop func()) {
	s := &ui.Server{
		Read: w.look, Why: func(err error) string { return err.Error() }, Context: "prod-eu", Every: 250 * time.Millisecond,
	}
	server := httptest.NewServer(s.Handler())
	return server.URL + s.Path(), func() {
		server.CloseClientConnections()
		server.Close()
	}
}

// open starts a Chromium with a fresh profile that can reach nothing but loopback.
func open(ctx context.Context) (context.Context, context.CancelFunc, error) {
	program, err := exec.LookPath("chromium")
	if err != nil {
		return nil, nil, fmt.Errorf("find Chromium (Debian's package chromium): %w", err)
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.WSURLReadTimeout(2*time.Minute),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("disable-domain-reliability", true),
		chromedp.Flag("no-pings", true), chromedp.Flag("disable-gpu", true), chromedp.Flag("proxy-server", "direct://"),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"),
	)
	ctx, endAllocator := chromedp.NewExecAllocator(ctx, options...)
	ctx, endTab := chromedp.NewContext(ctx)
	stop := func() { endTab(); endAllocator() }
	if err := chromedp.Do(ctx); err != nil {
		stop()
		return nil, nil, fmt.Errorf("start Chromium: %w", err)
	}
	return ctx, stop, nil
}

// look is how somebody looks at the page: so wide, and with a dark or light screen.
func look(width int64, scheme string) chromedp.Action[chromedp.Void] {
	return chromedp.Steps(chromedp.EmulateViewport(width, 900), chromedp.Func(
		func(ctx context.Context, t *chromedp.Target) error {
			_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
				Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
			})
			return err
		},
	))
}

// withoutScripts is a browser in which JavaScript is switched off.
func withoutScripts() chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		disabled := emulation.SetScriptExecutionDisabledParams{Value: true}
		_, err := cdp.Call(ctx, t, emulation.SetScriptExecutionDisabled, disabled)
		return err
	})
}
