package top

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestPrefixOf(t *testing.T) {
	for _, c := range []struct {
		key, prefix string
		depth       int
		want        string
	}{
		{"/registry/pods/shop/demo-0", "", 2, "/registry/pods/"},
		{"/registry/pods/shop/demo-0", "", 1, "/registry/"},
		{"/registry/pods/shop/demo-0", "/registry/", 1, "/registry/pods/"},
		{"/registry/pods/shop/demo-0", "/registry", 1, "/registry/pods/"},
		{"/registry/health", "", 2, "/registry/health"},
		{"users/7", "", 2, "users/7"},
		{"plain", "", 0, "plain"},
	} {
		if got := prefixOf(c.key, c.prefix, c.depth); got != c.want {
			t.Errorf("prefixOf(%q, %q, %d) = %q, want %q", c.key, c.prefix, c.depth, got, c.want)
		}
	}
}

func TestSlowRequests_AreGroupedByCaller(t *testing.T) {
	stats := func(remote, took, key string) string {
		return `{"level":"warn","msg":"request stats","time spent":"` + took + `","remote":"` + remote + `","response type":` +
			`"/etcdserverpb.KV/Range","request size":10,"response size":990,"request content":"key:\"` + key + `\" "}`
	}
	apply := func(took string) string {
		return `{"msg":"apply request took too long","took":"` + took + `","prefix":"read-only range ",` +
			`"request":"key:\"/big/\" range_end:\"/big0\" ","response":"range_response_count:3 size:500"}`
	}
	groups := map[slowKind]slowGroup{}
	err := countSlowRequests(strings.NewReader(strings.Join([]string{
		stats("10.0.0.7:4000", "1s", "/big/1"), apply("900ms"), stats("10.0.0.7:4001", "2s", "/big/2"), "panic: not JSON",
		stats("[fd00::1]:4000", "400ms", "health"), apply("150ms"), `{"msg":"other"}`,
	}, "\n")), groups)
	want := []slowGroup{
		{slowKind{"10.0.0.7", "Range", "/big/"}, 2, 2000, 3 * time.Second, 2 * time.Second},
		{slowKind{"fd00::1", "Range", "health"}, 1, 1000, 400 * time.Millisecond, 400 * time.Millisecond},
		{slowKind{noCaller, "Range", "/big/"}, 1, 500, 150 * time.Millisecond, 150 * time.Millisecond},
	}
	if got := slowest(groups); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %+v (%v), want %+v", got, err, want)
	}
}

func TestTop_MemberIsDown(t *testing.T) {
	k := viewtest.Loaded(viewtest.World(), 0)
	k.Answers = k.Answers[1:]
	c, reads := view.Build(*k).Clusters[0], map[string]time.Duration{"demo-1": time.Second, "demo-2": time.Millisecond}
	var out strings.Builder
	writeLoads(&out, c, reads, nil)
	for _, want := range []string{"demo-0: does not answer", "REQUESTS/S", "FSYNC P99", "1000 ms", "BUSY: demo-1 sends"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
	if from := quickest(c, reads).Name; from != "demo-2" {
		t.Errorf("the keys are read from %q, want demo-2", from)
	}
	if from := quickest(c, nil).Name; from != "demo-1" {
		t.Errorf("without a quorum the keys are read from %q, want demo-1", from)
	}
}

func TestTop_MemberAcceptsNoConnection(t *testing.T) {
	k := viewtest.Loaded(viewtest.World(), 0)
	k.Answers[2].HandshakeLate = true
	var out strings.Builder
	writeLoads(&out, view.Build(*k).Clusters[0], nil, nil)
	if want := "BUSY: demo-2 did not accept a new connection"; !strings.Contains(out.String(), want) {
		t.Errorf("the output lacks %q:\n%s", want, &out)
	}
}

func TestTop_RejectedClients(t *testing.T) {
	var out strings.Builder
	podAt := func(ip string) string { return "shop/at-" + ip }
	writeRejections(&out, viewtest.In("rejected-client").Rejections, viewtest.Now, podAt)
	for _, want := range []string{"shop/at-10.0.0.7 12 3 s ago x509", "user shop.cart 1", "another CA", "[2] The user"} {
		if strings.Count(strings.Join(strings.Fields(out.String()), " "), want) != 1 {
			t.Errorf("the output does not have %q once:\n%s", want, &out)
		}
	}
}

func TestTop_StorageBlocksTheMetrics(t *testing.T) {
	k := viewtest.Loaded(viewtest.World(), 0)
	k.Answers[2] = view.Answer{Namespace: "shop", Member: "demo-2", Blocked: true}
	var out strings.Builder
	writeLoads(&out, view.Build(*k).Clusters[0], nil, nil)
	for _, want := range []string{"demo-2 - STALLED", "BUSY: demo-2 answers small requests", "MTU"} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}

func TestLoads_NameAMissingPermission(t *testing.T) {
	k := viewtest.World()
	k.Answers = nil
	var out strings.Builder
	writeLoads(&out, view.Build(*k).Clusters[0], nil,
		errors.New(`User "a" cannot create resource "pods/portforward" in API group ""`))
	if text := out.String(); strings.Contains(text, "does not answer") ||
		!strings.Contains(text, "demo-0: not measured, because you do not have permission to create pods/portforward") {
		t.Errorf("the members are blamed:\n%s", text)
	}
}

func TestTables_EscapeAndShortenKeys(t *testing.T) {
	long := "/t/" + strings.Repeat("k", 5000)
	w := writes{shown: tally{1, 1}, keys: map[string]tally{}}
	var groups []group
	for _, key := range []string{"/t/\x00\x01/", "/t/\x00\x02/", "/t/\xff\t/", long + "1/", long + "2/"} {
		groups, w.keys[key] = append(groups, group{prefix: key}), tally{1, 1}
	}
	var out strings.Builder
	writeGroups(&out, groups, 5, true)
	writeWrites(&out, w, 5)
	for _, want := range []string{`"/t/\x00\x01/"`, `"/t/\x00\x02/"`, `"/t/\xff\t/"`, "k1/ ", "k2/ "} {
		if strings.Count(out.String(), want) != 2 {
			t.Errorf("%s is not in both tables:\n%.3000s", want, &out)
		}
	}
	for line := range strings.Lines(out.String()) {
		if len(line) > 130 {
			t.Errorf("a line has %d bytes", len(line))
		}
	}
}

func TestLargestReads_SparesTheMemoryOfOlderReleases(t *testing.T) {
	small, large := &view.Database{InUse: 100 << 20}, &view.Database{InUse: 1 << 30}
	for _, c := range []struct {
		member view.Member
		want   int64
	}{
		{view.Member{Version: "3.7.5", Database: large}, largePage},
		{view.Member{Version: "3.6.18", Database: small}, largePage},
		{view.Member{Version: "3.6.18", Database: large}, smallPage},
		{view.Member{}, smallPage},
	} {
		if got, _ := largestReads(c.member); got != c.want {
			t.Errorf("etcd %q with %+v: got %d, want %d", c.member.Version, c.member.Database, got, c.want)
		}
	}
}
