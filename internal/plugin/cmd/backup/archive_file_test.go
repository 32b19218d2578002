package backup

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestObjectsIn_ReadsLikeKubectl(t *testing.T) {
	t.Parallel()
	const cluster = `{"apiVersion": "quorate.dev/v1alpha1", "kind": "EtcdCluster"}`
	const archive = `{"apiVersion": "quorate.dev/v1alpha1", "kind": "EtcdArchive"}`
	const stream = "# comment\r\n---\r\n" + cluster + "\r\n---\r\n" + archive + "\r\n---\r\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(stream)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"documents": stream, "UTF-16": wide, "JSON objects after a BOM": "\ufeff" + cluster + archive,
		"a List": "apiVersion: v1\nkind: List\nitems:\n- " + cluster + "\n- " + archive,
	} {
		if m, err := objectsIn(strings.NewReader(text)); len(m.archives) != 1 || len(m.clusters) != 1 || err != nil {
			t.Errorf("%s: got %d archives, %d clusters and %v", name, len(m.archives), len(m.clusters), err)
		}
	}
}
