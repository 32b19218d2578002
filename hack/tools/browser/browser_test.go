package browser

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

//go:embed check.js
var check string

// pictures is the directory for screenshots.
const pictures = "../../../bin/pictures"

// scenes are states that users must understand at a glance, and states that stress the layout.
var scenes = []struct {
	name, at string
	known    *view.Known
}{
	{"200-clusters", "", viewtest.Many(
		200, "quorum-lost", "other-scripts", "starting", "node-away", "upgrading", "hibernated", "paused", "operator-gone",
		"unprotected", "archived",
	)},
	{"serving", "shop/demo", viewtest.In("serving")},
	{"node-away", "shop/demo", viewtest.In("node-away")},
	{"upgrading", "shop/demo", viewtest.In("upgrading")},
	{"quorum-lost", "shop/demo", viewtest.In("quorum-lost")},
	{"waiting-for-a-person", "shop/demo", viewtest.In("waiting-for-a-person")},
	{"image-not-found", "shop/demo", viewtest.In("image-not-found")},
	{"out-of-memory", "shop/demo", viewtest.In("out-of-memory")},
	{"scaling-down", "shop/demo", viewtest.In("scaling-down")},
	{"other-scripts", "shop/demo", viewtest.In("other-scripts")},
	{"few-rights", "shop/demo", viewtest.In("few-rights")},
	{"clusters-only", "shop/demo", viewtest.In("clusters-only")},
	{"operator-gone", "shop/demo", viewtest.In("operator-gone")},
	{"refused-user", "shop/demo", viewtest.In("refused-user")},
	{"withdrawal", "shop/demo", viewtest.In("withdrawal")},
	{"busy", "shop/demo", viewtest.In("busy")},
	{"slow-member", "shop/demo", viewtest.In("slow-member")},
	{"rejected-client", "shop/demo", viewtest.In("rejected-client")},
	{"users", "shop/demo", viewtest.In("users")},
	{"archived", "shop/demo", viewtest.In("archived")},
}

// browse starts a browser and a page that shows what is known.
func browse(t *testing.T, known *view.Known) (*world, context.Context, string) {
	t.Helper()
	w := &world{known: known}
	address, end := w.serve()
	t.Cleanup(end)
	return w, startBrowser(t), address
}

func startBrowser(t *testing.T) context.Context {
	t.Helper()
	ctx, stop, err := open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
	ctx, cancel := context.WithTimeout(ctx, 20*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func run(ctx context.Context, t *testing.T, steps ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if err := chromedp.Do(ctx, steps...); err != nil {
		t.Fatal(err)
	}
}

func ask[T any](ctx context.Context, t *testing.T, question chromedp.Action[T]) T {
	t.Helper()
	answer, err := chromedp.Run(ctx, question)
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// keep saves a screenshot of the whole page.
func keep(ctx context.Context, t *testing.T, name string) {
	t.Helper()
	if err := os.MkdirAll(pictures, 0o755); err != nil {
		t.Fatal(err)
	}
	png := ask(ctx, t, chromedp.FullScreenshot(100))
	if err := os.WriteFile(filepath.Join(pictures, name+".png"), png, 0o644); err != nil {
		t.Fatal(err)
	}
}

// until waits for a condition in JavaScript.
func until(condition string) chromedp.Action[chromedp.Void] {
	poll := chromedp.Poll[bool](condition, chromedp.WithPollingInterval(50*time.Millisecond),
		chromedp.WithPollingTimeout(time.Minute))
	return func(ctx context.Context, t *chromedp.Target) (chromedp.Void, error) {
		_, err := poll(ctx, t)
		return chromedp.Void{}, err
	}
}

func says(text string) chromedp.Action[chromedp.Void] {
	return until(fmt.Sprintf("document.querySelector('main').innerText.includes(%q)", text))
}

const (
	focused       = "document.activeElement.id"
	titleSaysLost = "document.title.includes('Connection lost')"
)

func TestPage_LayoutAndContrast(t *testing.T) {
	w, ctx, address := browse(t, nil)
	for _, s := range scenes {
		w.set(s.known)
		run(ctx, t, chromedp.Navigate(address+s.at))
		for _, width := range []int64{360, 1000, 1280, 2000} {
			for _, scheme := range []string{"light", "dark"} {
				name := fmt.Sprintf("%s-%d-%s", s.name, width, scheme)
				run(ctx, t, look(width, scheme))
				complaints := ask(ctx, t, chromedp.Evaluate[[]string](check))
				keep(ctx, t, name)
				if len(complaints) > 0 {
					t.Errorf("%s:\n  %s", name, strings.Join(complaints, "\n  "))
				}
			}
		}
	}
}

func TestLayoutCheck_FindsFaults(t *testing.T) {
	_, ctx, address := browse(t, viewtest.In("serving"))
	run(ctx, t, look(1000, "light"), chromedp.Navigate(address+"shop/demo"), says("Members"))
	const fault = `document.querySelector("h1").style.cssText = "position: fixed; left: -9px; top: 0; color: #eee";`
	// In one step: the next update of the page would repair it.
	complaints := strings.Join(ask(ctx, t, chromedp.Evaluate[[]string](fault+"\n"+check)), "\n")
	for _, want := range []string{"contrast", "cut off", "lie on one another"} {
		if !strings.Contains(complaints, want) {
			t.Errorf("no complaint about %q:\n%s", want, complaints)
		}
	}
}

func TestPage_LiveUpdates(t *testing.T) {
	w, ctx, address := browse(t, viewtest.In("serving"))
	run(ctx, t, look(1000, "light"), chromedp.Navigate(address+"shop/demo"), says("Nothing to do"),
		chromedp.Focus(chromedp.CSS("#all")))
	w.set(viewtest.In("node-away"))
	run(ctx, t, says("node-b is not ready"))
	keep(ctx, t, "live-node-away")
	if at := ask(ctx, t, chromedp.Evaluate[string](focused)); at != "all" {
		t.Errorf("after the change %q has the focus", at)
	}
	w.set(viewtest.In("quorum-lost"))
	run(ctx, t, says("Action required"))
	if title := ask(ctx, t, chromedp.Title()); !strings.HasPrefix(title, "(!) shop/demo") {
		t.Errorf("the title is %q", title)
	}
	w.set(nil)
	run(ctx, t, says("Not updated since"), says("Connection lost"), says("demo-0"), until(titleSaysLost))
	keep(ctx, t, "live-lost")
	w.set(viewtest.In("serving"))
	run(ctx, t, says("Nothing to do"))
}

func TestPage_NewEventLeavesTheFocus(t *testing.T) {
	w, ctx, address := browse(t, viewtest.In("out-of-memory"))
	run(ctx, t, chromedp.Navigate(address+"shop/demo"), chromedp.Focus(chromedp.CSS("summary")))
	const text = `document.activeElement.nodeName + ": " + document.activeElement.innerText`
	before := ask(ctx, t, chromedp.Evaluate[string](text))
	k := viewtest.In("out-of-memory")
	event := k.Events[0]
	event.Message, event.EventTime.Time = "A newer event. It can be opened too", k.Time
	k.Events = append(k.Events, event)
	w.set(k)
	run(ctx, t, says("A newer event"))
	if after := ask(ctx, t, chromedp.Evaluate[string](text)); after != before || !strings.HasPrefix(after, "SUMMARY") {
		t.Errorf("the focus went from %.80q to %.80q", before, after)
	}
}

func TestPage_ReconnectingTabKeepsTheLastKnownState(t *testing.T) {
	w, ctx, address := browse(t, viewtest.In("node-away"))
	run(ctx, t, chromedp.Navigate(address+"shop/demo"), says("node-b is not ready"))
	ask(ctx, t, chromedp.Evaluate[bool]("pause(), true")) // as a hidden tab does
	w.set(nil)
	ask(ctx, t, chromedp.Evaluate[bool]("listen(), true"))
	run(ctx, t, says("connection refused"), says("This is the last known state"), says("node-b is not ready"))
}

func TestPage_PlotsLoadWhileOpen(t *testing.T) {
	w, ctx, address := browse(t, viewtest.Loaded(viewtest.World(), 0))
	run(ctx, t, look(1280, "light"), chromedp.Navigate(address+"shop/demo"), says("Latency and load"))
	const points = `document.querySelector(".plot path").getAttribute("d").split("L").length - 1`
	for n := 1; n <= 25; n++ {
		w.set(viewtest.Loaded(viewtest.World(), n))
		run(ctx, t, until(fmt.Sprintf("%s === %d", points, n+1)))
	}
	if width := ask(ctx, t, chromedp.Evaluate[float64](`document.querySelector(".plot path").getBBox().width`)); width < 200 {
		t.Errorf("the line of 50 s is %v of 300 units wide", width)
	}
	for _, width := range []int64{360, 1280} {
		run(ctx, t, look(width, "light"))
		keep(ctx, t, fmt.Sprint("live-plots-", width))
		if complaints := ask(ctx, t, chromedp.Evaluate[[]string](check)); len(complaints) > 0 {
			t.Errorf("at %d pixels:\n  %s", width, strings.Join(complaints, "\n  "))
		}
	}
}

func TestPage_PlotsShowValuesOnHover(t *testing.T) {
	w, ctx, address := browse(t, viewtest.Loaded(viewtest.World(), 0))
	run(ctx, t, look(1280, "light"), chromedp.EmulateViewport(1280, 1400), chromedp.Navigate(address+"shop/demo"),
		says("Latency and load"))
	shows := func(at, value string) chromedp.Action[chromedp.Void] {
		return until(fmt.Sprintf(`document.querySelector(".plot .at").innerText === %q &&
			document.querySelector(".plot li .number").innerText === %q`, at, value))
	}
	w.set(viewtest.Loaded(viewtest.World(), 6))
	run(ctx, t, shows("now", "5.0 ms"))
	corner := ask(ctx, t, chromedp.Evaluate[[]float64](
		`(({x, y}) => [x, y])(document.querySelector(".plot svg").getBoundingClientRect())`))
	run(ctx, t, chromedp.MouseEvent("mouseMoved", corner[0]+20, corner[1]+20), shows("03:01:12 CET", "4.0 ms"))
	w.set(viewtest.Loaded(viewtest.World(), 19))
	run(ctx, t, says("03:01:50"), shows("03:01:12 CET", "4.0 ms")) // the axis moves, and the values stay
	keep(ctx, t, "hover")
	run(ctx, t, chromedp.MouseEvent("mouseMoved", 5, 5), shows("now", "3.0 ms"))
}

func TestPage_ReportsLostConnection(t *testing.T) {
	w := &world{known: viewtest.In("serving")}
	address, end := w.serve()
	ctx, stop, err := open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
	run(ctx, t, chromedp.Navigate(address), says("Nothing to do"))
	end()
	run(ctx, t, until("document.getElementById('lost').innerText.startsWith('Not live')"), says("Connection lost"),
		until(titleSaysLost))
}

func TestPage_WorksWithoutScripts(t *testing.T) {
	w, ctx, address := browse(t, viewtest.In("serving"))
	run(ctx, t, withoutScripts(), chromedp.Navigate(address+"shop/demo"))
	first := ask(ctx, t, chromedp.Title())
	w.set(viewtest.In("quorum-lost"))
	later := first
	for i := 0; i < 60 && !strings.Contains(later, "Action required"); i++ { // it has no title while it loads
		run(ctx, t, chromedp.Sleep(time.Second))
		later = ask(ctx, t, chromedp.Title())
	}
	if !strings.Contains(first, "Nothing to do") || !strings.Contains(later, "Action required") {
		t.Errorf("the page says %q and later %q", first, later)
	}
}

func TestPage_KeyboardNavigation(t *testing.T) {
	_, ctx, address := browse(t, viewtest.Many(12, "node-away"))
	run(ctx, t, chromedp.Navigate(address), says("Degraded"))
	for range 10 {
		run(ctx, t, chromedp.KeyEvent(kb.Tab))
		if strings.Contains(ask(ctx, t, chromedp.Evaluate[string](focused)), "/") {
			break
		}
	}
	run(ctx, t, chromedp.KeyEvent(kb.Enter))
	at := ""
	for i := 0; i < 60 && !strings.HasSuffix(at, "/team-00/node-away"); i++ {
		run(ctx, t, chromedp.Sleep(250*time.Millisecond))
		at = ask(ctx, t, chromedp.Location())
	}
	if !strings.HasSuffix(at, "/team-00/node-away") {
		t.Errorf("the keyboard leads to %s, want the least healthy cluster", at)
	}
}
