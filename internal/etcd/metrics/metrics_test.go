package metrics

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestRead_MetricsByName(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, _ *http.Request) {
		_, _ = to.Write([]byte("# TYPE etcd_server_is_leader gauge\netcd_server_is_leader 1\n"))
	}))
	defer server.Close()
	families, err := Read(t.Context(), server.URL)
	if err != nil {
		t.Fatal(err)
	}
	if got := families["etcd_server_is_leader"].GetMetric(); len(got) != 1 || got[0].GetGauge().GetValue() != 1 {
		t.Errorf("etcd_server_is_leader is %v, want 1", got)
	}
}

func TestRead_ResponseWithoutMetrics(t *testing.T) {
	for name, test := range map[string]struct {
		answer http.HandlerFunc
		want   string
	}{
		"a page that is not there": {http.NotFound, "404 Not Found"},
		"something else": {func(to http.ResponseWriter, _ *http.Request) {
			_, _ = to.Write([]byte("<html>"))
		}, "text format parsing error"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(test.answer)
			defer server.Close()
			if _, err := Read(t.Context(), server.URL); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got error %v, want %q in it", err, test.want)
			}
		})
	}
}

func TestParse_SizeLimit(t *testing.T) {
	endless := &zeros{}
	if _, err := Parse(endless); err == nil {
		t.Error("an endless answer was accepted")
	}
	if endless.read > limit {
		t.Errorf("%d bytes were read, want at most %d", endless.read, limit)
	}
}

// zeros is an endless line of digits.
type zeros struct{ read int }

func (z *zeros) Read(into []byte) (int, error) {
	for i := range into {
		into[i] = '0'
	}
	z.read += len(into)
	return len(into), nil
}
