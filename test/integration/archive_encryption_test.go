package integration

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestEtcdArchive_EncryptionCanBeAddedButNotRemoved(t *testing.T) {
	const plain = `clusterName: demo, destination: {s3: {bucket: backups}}`
	archive := etcdCluster(t, newNamespace(t), "demo", `{`+plain+`}`)
	archive.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("EtcdArchive"))
	if err := server.Client.Create(t.Context(), archive); err != nil {
		t.Fatal(err)
	}
	edit := func(more string) error {
		archive.Object["spec"] = parseSpec(t, `{`+plain+more+`}`)
		return server.Client.Update(t.Context(), archive)
	}
	for _, more := range []string{
		`, interval: 20s`, `, encryption: {identitySecret: {name: first}}`, `, encryption: {identitySecret: {name: second}}`,
	} {
		if err := edit(more); err != nil {
			t.Fatalf("%s is refused: %v", more, err)
		}
	}
	refused(t, edit(""), "encryption cannot be removed")
}
