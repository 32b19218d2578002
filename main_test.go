package main

import (
	"context"
	"errors"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/test/etcdtest"
)

func TestAwaitAPI(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		answers []int
	}{
		"retries until the API is back": {answers: []int{http.StatusServiceUnavailable, http.StatusOK}},
		"does not retry if forbidden":   {answers: []int{http.StatusForbidden}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			asked := 0
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(row.answers[asked])
				_, _ = w.Write([]byte(`{"gitVersion": "v1.36.3"}`))
				asked++
			}))
			defer api.Close()
			if err := awaitAPI(t.Context(), &rest.Config{Host: api.URL}); err != nil || asked != len(row.answers) {
				t.Errorf("after %d answers: %v, want %d and no error", asked, err, len(row.answers))
			}
		})
	}
}

func TestAwaitAPI_Canceled(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	stop()
	if err := awaitAPI(ctx, &rest.Config{Host: "http://" + etcdtest.UnusedAddress(t)}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}

func TestChoosesIDs_DetectsOpenShift(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		answer int
		want   bool
		fails  bool
	}{
		"the API group is served":    {answer: http.StatusOK, want: true},
		"the API group is not found": {answer: http.StatusNotFound},
		"discovery is forbidden":     {answer: http.StatusForbidden},
		"other errors are returned":  {answer: http.StatusBadGateway, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/apis/security.openshift.io" {
					t.Errorf("unexpected request for %s", r.URL.Path)
				}
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(row.answer)
				_, _ = w.Write([]byte(`{"kind": "APIGroup", "apiVersion": "v1", "name": "security.openshift.io"}`))
			}))
			defer api.Close()
			got, err := choosesIDs(t.Context(), &rest.Config{Host: api.URL})
			if got != row.want || (err != nil) != row.fails {
				t.Errorf("got %t and %v, want %t", got, err, row.want)
			}
		})
	}
}

func TestFlags_AllDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("docs/reference/flags.md")
	if err != nil {
		t.Fatal(err)
	}
	var want, got []string
	flags(&options{}).VisitAll(func(f *flag.Flag) { want = append(want, f.Name) })
	for line := range strings.Lines(string(page)) {
		if name, _, found := strings.Cut(strings.TrimPrefix(line, "| `--"), "`"); found && strings.HasPrefix(line, "| `--") {
			got = append(got, name)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" || !slices.IsSorted(got) {
		t.Errorf("flags, in alphabetical order (-program +page):\n%s", diff)
	}
}
