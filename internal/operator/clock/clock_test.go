package clock

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestSkew_FollowsResponses(t *testing.T) {
	t.Parallel()
	dates := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Date", <-dates)
	}))
	defer server.Close()
	api, client := &API{}, server.Client()
	client.Transport = api.Wrap(client.Transport)
	ago := func(d time.Duration) string { return time.Now().Add(-d).UTC().Format(http.TimeFormat) }
	for _, step := range []struct {
		name, date string
		want       time.Duration
	}{
		{"nothing is known yet", "", 0},
		{"backdating covers an hour", ago(time.Hour), 0},
		{"the operator is ahead", ago(330 * time.Minute), 330 * time.Minute},
		{"an invalid date changes nothing", "yesterday", 330 * time.Minute},
		{"the operator is behind", ago(-2 * time.Hour), -2 * time.Hour},
		{"the clock is corrected", ago(0), 0},
	} {
		dates <- step.date
		response, err := client.Get(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if got := Skew(time.Now(), api.Now); got != step.want {
			t.Errorf("%s: the skew is %s, want %s", step.name, got, step.want)
		}
	}
}
