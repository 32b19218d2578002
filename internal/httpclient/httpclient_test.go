package httpclient

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestNew_FollowsNoRedirect(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		t.Error("the redirect was followed")
	}))
	defer other.Close()
	for _, status := range []int{301, 302, 303, 307, 308} {
		member := httptest.NewServer(http.RedirectHandler(other.URL, status))
		response, err := New(&http.Transport{}).Get(member.URL)
		if err != nil {
			t.Fatal(err)
		}
		if err := response.Body.Close(); err != nil || response.StatusCode != status {
			t.Errorf("got %s, %v; want status %d", response.Status, err, status)
		}
		member.Close()
	}
}

func TestNew_BuildsEveryClient(t *testing.T) {
	another := regexp.MustCompile(`\bhttp\.(Client\{|DefaultClient\b|(Get|Head|Post|PostForm)\()|new\(http\.Client\)`)
	for _, root := range []string{"main.go", "cmd", "controllers", "internal"} {
		err := filepath.WalkDir(filepath.Join("../..", root), func(path string, d fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || d.Name() == "httpclient.go" {
				return err
			}
			source, err := os.ReadFile(path)
			if found := another.Find(source); found != nil {
				t.Errorf("%s has %s, which follows redirects: use httpclient.New", path, found)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
