package backup

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/quorate/quorate/internal/plugin/cli"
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

func TestListArchive_WarnsOfUnknownFields(t *testing.T) {
	misspelled := strings.Replace(archiveManifest, "prefix:", "prefx:", 1) + "  retention: {window: 7d}\n---" + gitManifest +
		"  storge: {size: 1Gi}\n  podTemplate: {spec: {tolerations: [{key: a, efect: NoSchedule}]}}\n" +
		"---\n{apiVersion: quorate.dev/v1alpha1, kind: ETCDCluster}\n"
	p, _, out := emptied(t, stored(t), keys())
	var stderr strings.Builder
	p.Err = &stderr
	if err := listArchive(t.Context(), p, archiveOptions{file: filepath.Dir(fileOf(t, misspelled)), output: "json"}, ""); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`EtcdArchive demo-archive has the unknown field "spec.destination.s3.prefx"`,
		`EtcdCluster demo has the unknown field "spec.storge"`, `"spec.podTemplate.spec.tolerations[0].efect"`,
		`the unknown kind "ETCDCluster"`,
	} {
		if !strings.Contains(stderr.String(), want) {
			t.Errorf("%s is missing:\n%s", want, &stderr)
		}
	}
	if strings.Count(stderr.String(), "Warning") != 4 || !json.Valid(out.Bytes()) {
		t.Errorf("want four warnings, and only JSON as the output:\n%s%s", &stderr, out)
	}
}

func TestObjectsIn_SamplesGetNoWarning(t *testing.T) {
	t.Parallel()
	found, err := readManifests(t.Context(), &cli.Plugin{}, "../../../../config/samples")
	if err != nil || len(found.archives) == 0 || len(found.warnings) > 0 {
		t.Errorf("got %d archives, the warnings %q, and %v", len(found.archives), found.warnings, err)
	}
}
