package browser

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

// `make readme` copies this screenshot to docs/images.
func TestTheReadmeScreenshotShowsAFailedNode(t *testing.T) {
	_, ctx, address := browse(t, viewtest.In("node-away"))
	run(ctx, t, look(1100, "light"), chromedp.EmulateViewport(1100, 400), chromedp.Navigate(address+"shop/demo"),
		says("node-b"))
	keep(ctx, t, "readme")
}
