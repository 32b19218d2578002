package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

const imageRepository, chartRepository = "team/quorate", "team/charts/quorate"

// hosted models the ways in which hosted registries differ from the reference implementation. It uses token
// authentication, and a token is the list of what it grants.
type hosted struct {
	// flat has only repositories of the form NAMESPACE/NAME, as Docker Hub does.
	flat bool
	// public permits anonymous pulls.
	public bool
	// createsWithToken creates a repository when a token for pushing is requested, and grants nothing on one that
	// does not exist, as Quay does.
	createsWithToken bool
	// mustExist creates no repositories, as ECR does. With hangsUp, it reports that by closing the connection.
	mustExist, hangsUp bool
	// hidesMissing answers 403 for a manifest that does not exist, as Artifactory can. hidesAll does for every one.
	hidesMissing, hidesAll bool
	// readOnly is an account that may not push.
	readOnly bool

	content      http.Handler
	repositories sync.Map
	manifests    sync.Map
}

// start serves the registry on loopback, logs in to it, and returns its host.
func (h *hosted) start(t *testing.T) string {
	t.Helper()
	h.content = quiet()
	host := serve(t, h)
	login := fmt.Sprintf(`{"auths": {%q: {"auth": %q}}}`, host, base64.StdEncoding.EncodeToString([]byte("user:secret")))
	if err := os.WriteFile(filepath.Join(os.Getenv("DOCKER_CONFIG"), "config.json"), []byte(login), 0o600); err != nil {
		t.Fatal(err)
	}
	return host
}

func (h *hosted) exists(repository string) bool {
	_, found := h.repositories.Load(repository)
	return found
}

func (h *hosted) grants(r *http.Request, repository, actions string) []string {
	_, _, loggedIn := r.BasicAuth()
	pushes := loggedIn && !h.readOnly && strings.Contains(actions, "push")
	if pushes && h.createsWithToken {
		h.repositories.Store(repository, true)
	}
	switch {
	case h.flat && strings.Count(repository, "/") != 1, h.createsWithToken && !h.exists(repository),
		!loggedIn && !h.public:
		return nil
	case pushes:
		return []string{repository + ":pull", repository + ":push"}
	default:
		return []string{repository + ":pull"}
	}
}

func (h *hosted) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/token" {
		granted := []string{"token"}
		for _, scope := range r.URL.Query()["scope"] {
			repository, actions, _ := strings.Cut(strings.TrimPrefix(scope, "repository:"), ":")
			granted = append(granted, h.grants(r, repository, actions)...)
		}
		_, _ = fmt.Fprintf(w, `{"token": %q}`, strings.Join(granted, ","))
		return
	}
	action := ":push"
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		action = ":pull"
	}
	path := regexp.MustCompile(`^/v2/(.+)/(blobs|manifests|tags|referrers)/`).FindStringSubmatch(r.URL.Path)
	if path == nil || !slices.Contains(strings.Split(r.Header.Get("Authorization"), ","), path[1]+action) {
		w.Header().Set("WWW-Authenticate", fmt.Sprintf(`Bearer realm="http://%s/token",service="test"`, r.Host))
		reject(w, http.StatusUnauthorized, "UNAUTHORIZED")
		return
	}
	h.serveRepository(w, r, path[1], path[2] == "manifests")
}

func (h *hosted) serveRepository(w http.ResponseWriter, r *http.Request, repository string, manifest bool) {
	_, known := h.manifests.Load(r.URL.Path)
	switch missing := h.mustExist && !h.exists(repository); {
	case missing && h.hangsUp:
		panic(http.ErrAbortHandler)
	case missing:
		reject(w, http.StatusNotFound, "NAME_UNKNOWN")
	case manifest && r.Method == http.MethodPut:
		h.manifests.Store(r.URL.Path, true)
		h.content.ServeHTTP(w, r)
	case manifest && (h.hidesAll || h.hidesMissing && !known):
		reject(w, http.StatusForbidden, "DENIED")
	default:
		h.content.ServeHTTP(w, r)
	}
}

func reject(w http.ResponseWriter, status int, code string) {
	http.Error(w, fmt.Sprintf(`{"errors": [{"code": %q}]}`, code), status)
}

// digest returns the manifest digest of a tag, regardless of permissions; empty if there is none.
func (h *hosted) digest(t *testing.T, repository, tag string) string {
	t.Helper()
	response := httptest.NewRecorder()
	path := "/v2/" + repository + "/manifests/" + tag
	h.content.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodHead, path, nil))
	return response.Header().Get("Docker-Content-Digest")
}

func TestPublish_HostedRegistries(t *testing.T) {
	for name, test := range map[string]struct {
		registry *hosted
		charts   string
		created  []string
		private  int
	}{
		"Docker Hub":  {&hosted{flat: true, public: true}, "team", nil, 0},
		"Quay":        {&hosted{createsWithToken: true}, "team/charts", nil, 2},
		"Artifactory": {&hosted{hidesMissing: true, public: true}, "team/charts", nil, 0},
		"ECR":         {&hosted{mustExist: true}, "team/charts", []string{imageRepository, chartRepository}, 2},
		"ghcr.io":     {&hosted{}, "team/charts", nil, 2},
	} {
		t.Run(name, func(t *testing.T) {
			host := test.registry.start(t)
			for _, repository := range test.created {
				test.registry.repositories.Store(repository, true)
			}
			r := made(t, host, "program", "version: 0.2.0")
			r.Charts = host + "/" + test.charts
			var first, second messages
			published, err := r.Publish(t.Context(), first.say)
			if err != nil {
				t.Fatal(err)
			}
			want := []string{
				host + "/team/quorate:v0.2.0@" + test.registry.digest(t, imageRepository, "v0.2.0"),
				r.Charts + "/quorate:0.2.0@" + test.registry.digest(t, test.charts+"/quorate", "0.2.0"),
			}
			if !slices.Equal(published, want) {
				t.Errorf("published %v, but the registry has %v", published, want)
			}
			if got := strings.Count(fmt.Sprint(first), "is private"); got != test.private {
				t.Errorf("%d warnings about private repositories, want %d: %q", got, test.private, first)
			}
			if _, err := r.Publish(t.Context(), second.say); err != nil ||
				strings.Count(fmt.Sprint(second), "is there already") != 2 {
				t.Errorf("the second time it said %q (%v)", second, err)
			}
			if err := Check(t.Context(), host+"/"+imageRepository, r.Charts+"/quorate"); err != nil {
				t.Error(err)
			}
		})
	}
}

// The error names both repositories, and nothing is published.
func TestPublish_RejectedPush(t *testing.T) {
	const both = imageRepository + " and " + chartRepository
	for name, test := range map[string]struct {
		registry *hosted
		advice   string
	}{
		"ECR has only the image's repository": {&hosted{mustExist: true}, "create " + both + " first"},
		"ECR closes the connection":           {&hosted{mustExist: true, hangsUp: true}, "create " + both + " first"},
		"a Quay account may not push":         {&hosted{createsWithToken: true, readOnly: true}, "may push to " + both},
		"a flat registry gets a nested path":  {&hosted{flat: true}, "may push to " + both},
	} {
		t.Run(name, func(t *testing.T) {
			host := test.registry.start(t)
			test.registry.repositories.Store(imageRepository, true)
			var said messages
			_, err := made(t, host, "program", "version: 0.2.0").Publish(t.Context(), said.say)
			for _, err := range []error{err, Check(t.Context(), host+"/"+imageRepository, host+"/"+chartRepository)} {
				if err == nil || !strings.Contains(err.Error(), test.advice) {
					t.Errorf("got error %v, want %q", err, test.advice)
				}
			}
			if digest := test.registry.digest(t, imageRepository, "v0.2.0"); digest != "" {
				t.Errorf("the image %s was published without its chart", digest)
			}
		})
	}
}

func TestPublish_NeverOverwritesUnreadableVersion(t *testing.T) {
	registry := &hosted{hidesAll: true}
	host := registry.start(t)
	var said messages
	if _, err := made(t, host, "program", "version: 0.2.0").Publish(t.Context(), said.say); err != nil {
		t.Fatal(err)
	}
	before := registry.digest(t, imageRepository, "v0.2.0")
	_, err := made(t, host, "other", "version: 0.2.0").Publish(t.Context(), said.say)
	if after := registry.digest(t, imageRepository, "v0.2.0"); err == nil || after != before {
		t.Errorf("the image %s has become %s (%v)", before, after, err)
	}
}

func TestCheck_Canceled(t *testing.T) {
	host := (&hosted{}).start(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Check(ctx, host+"/"+imageRepository, host+"/"+chartRepository); !errors.Is(err, context.Canceled) {
		t.Errorf("got error %v, want %v", err, context.Canceled)
	}
}

// It calls parseRepositories instead of Check, so that no registry is contacted.
func TestParseRepositories_InvalidNames(t *testing.T) {
	for _, test := range []struct{ image, chart, rejected string }{
		{"docker.io/team/quorate", "docker.io/team/quorate", ""},
		{"docker.io/team/quorate", "docker.io/teamcharts/quorate", ""},
		{"registry.invalid/a/b/quorate", "registry.invalid/a/b/charts/quorate", ""},
		{"docker.io/team/quorate", "docker.io/team/charts/quorate", "Docker Hub only has"},
		{"registry-1.docker.io/a/b/quorate", "registry-1.docker.io/a/quorate", "Docker Hub only has"},
		{"docker.io/quorate", "docker.io/quorate", "Docker Hub only has"},
		{"registry.invalid/quorate", "charts/quorate", "names no registry"},
		{"registry.invalid/quorate", "oci://registry.invalid/quorate", "names no registry"},
		{"registry.invalid/quorate", "other.invalid/quorate", "one registry"},
		{"registry.invalid/Team/quorate", "registry.invalid/quorate", "can only contain"},
	} {
		_, err := parseRepositories(test.image, test.chart)
		if (err == nil) != (test.rejected == "") || err != nil && !strings.Contains(err.Error(), test.rejected) {
			t.Errorf("%s and %s: got error %v, want %q", test.image, test.chart, err, test.rejected)
		}
	}
}
