package download

import (
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

const content = "the program"

func sumOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// silently sends nothing more until the client disconnects.
func silently(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func TestFetch_VerifiesChecksum(t *testing.T) {
	answer := func(text string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(text)) }
	}
	for name, test := range map[string]struct {
		file, sums http.HandlerFunc
		// refused is part of the error; empty means that the file is kept.
		refused string
	}{
		"complete, with a sum alone":  {answer(content), answer(sumOf(content)), ""},
		"complete, with a list":       {answer(content), answer(sumOf("x") + "  other\n" + sumOf(content) + " *kubelet\n"), ""},
		"with another sum":            {answer("another program"), answer(sumOf(content)), "it was thrown away"},
		"without a sum":               {answer(content), answer(sumOf(content) + "  other\n"), "has no SHA-256 of kubelet"},
		"with a page instead of sums": {answer(content), answer("<html> not found"), "has no SHA-256 of kubelet"},
		"absent":                      {http.NotFound, answer(sumOf(content)), "the server answers 404 Not Found"},
		"cut off": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", strconv.Itoa(2*len(content)))
			_, _ = w.Write([]byte(content))
		}, answer(sumOf(content)), "unexpected EOF"},
		"silent": {silently, answer(sumOf(content)), "the server sent nothing for"},
		"silent in the middle": {func(w http.ResponseWriter, r *http.Request) {
			_, _ = w.Write([]byte(content))
			_ = http.NewResponseController(w).Flush()
			silently(w, r)
		}, answer(sumOf(content)), "the server sent nothing for"},
		"with silent sums": {answer(content), silently, "the server sent nothing for"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pages := http.NewServeMux()
			pages.HandleFunc("/mirror/dl.example/v1/kubelet", test.file)
			pages.HandleFunc("/mirror/dl.example/v1/sums", test.sums)
			server := httptest.NewServer(pages)
			t.Cleanup(server.Close)
			target := filepath.Join(t.TempDir(), "kubelet")
			client := Client{Mirror: server.URL + "/mirror/", Silence: 0.3}
			err := client.Fetch(t.Context(), File{Address: "dl.example/v1/kubelet", Sums: "dl.example/v1/sums"}, target,
				func(string) {})
			got, readErr := os.ReadFile(target)
			if test.refused == "" {
				if err != nil || string(got) != content {
					t.Errorf("got %q and the error %v, want the file", got, err)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), test.refused) {
				t.Errorf("got error %v, want %q", err, test.refused)
			}
			if readErr == nil {
				t.Errorf("%q was kept", got)
			}
		})
	}
}

func TestURL_WithoutMirror(t *testing.T) {
	if got := (Client{}).url("dl.example/v1/kubelet"); got != "https://dl.example/v1/kubelet" {
		t.Errorf("the address is %s", got)
	}
}
