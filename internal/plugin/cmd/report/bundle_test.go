package report

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/pki"
)

func TestReportHoldsNoKey(t *testing.T) {
	ca, err := pki.NewCA("demo", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "report.tar.gz")
	b, err := newBundle(path, "demo")
	if err != nil {
		t.Fatal(err)
	}
	b.add("log.txt", []byte("before "+string(ca.Key)+" after AGE-SECRET-KEY-1QQQ end"))
	b.addOr("nodes.yaml", nil, errors.New("no answer"))
	if err := b.close(); err != nil {
		t.Fatal(err)
	}
	text := unpack(t, path)
	if strings.Contains(text, "PRIVATE") || strings.Contains(text, "SECRET-KEY") {
		t.Errorf("a key is in the report:\n%s", text)
	}
	for _, want := range []string{"before (key redacted)", "after (key redacted) end", "nodes.yaml: no answer"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
	if _, err := newBundle(path, "demo"); err == nil {
		t.Error("an existing report was overwritten")
	}
}

func unpack(t *testing.T, path string) string {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }() // it is only read
	zip, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for files := tar.NewReader(zip); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return text.String()
		}
		if err != nil {
			t.Fatal(err)
		}
		text.WriteString(header.Name + "\n")
		if _, err := io.Copy(&text, files); err != nil {
			t.Fatal(err)
		}
	}
}
