package integration

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	wantOneStore  = "destination needs exactly one of s3, gcs, azure and volume"
	wantSamePlace = "the location of an archive cannot be changed"
)

// archiveChanges are edits of an EtcdArchive's destination. A case without a change tests creation.
func archiveChanges() []changeCase {
	const s3, gcs = `{s3: {bucket: backups}}`, `{gcs: {bucket: backups, prefix: etcd}}`
	const azure, volume = `{azure: {account: shop, container: backups}}`, `{volume: {claimName: archive}}`
	return []changeCase{
		{"S3", s3, s3, ""},
		{"Google Cloud Storage", gcs, gcs, ""},
		{"Azure Blob Storage", azure, azure, ""},
		{"a volume", volume, volume, ""},
		{"other credentials", gcs, `{gcs: {bucket: backups, prefix: etcd, credentialsSecret: {name: new}}}`, ""},
		{"another endpoint", azure,
			`{azure: {account: shop, container: backups, endpoint: "https://shop.blob.core.chinacloudapi.cn"}}`, ""},
		{"no store", s3, `{}`, wantOneStore},
		{"a KMS key", s3, `{s3: {bucket: backups, serverSideEncryption: "aws:kms", kmsKeyID: etcd}}`, ""},
		{"a KMS key alone", s3, `{s3: {bucket: backups, kmsKeyID: etcd}}`, "kmsKeyID needs serverSideEncryption"},
		{"two stores", s3, `{s3: {bucket: backups}, gcs: {bucket: backups}}`, wantOneStore},
		{"another kind of store", s3, gcs, wantSamePlace},
		{"another bucket", s3, `{s3: {bucket: others}}`, wantSamePlace},
		{"another folder", gcs, `{gcs: {bucket: backups, prefix: other}}`, wantSamePlace},
		{"no folder any more", gcs, `{gcs: {bucket: backups}}`, wantSamePlace},
		{"another account", azure, `{azure: {account: shops, container: backups}}`, wantSamePlace},
		{"another container", azure, `{azure: {account: shop, container: others}}`, wantSamePlace},
		{"another PVC", volume, `{volume: {claimName: other}}`, wantSamePlace},
		{"an account that is an address", azure, `{azure: {account: shop.example.com, container: backups}}`,
			"account must be the name of a storage account"},
	}
}

func TestEtcdArchive_DestinationChanges(t *testing.T) {
	namespace := newNamespace(t)
	for i, c := range archiveChanges() {
		t.Run(c.name, func(t *testing.T) {
			archive := etcdCluster(t, namespace, fmt.Sprintf("archive-%d", i), `{clusterName: demo, destination: `+c.from+`}`)
			archive.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("EtcdArchive"))
			if err := server.Client.Create(t.Context(), archive); err != nil {
				t.Fatal(err)
			}
			archive.Object["spec"] = parseSpec(t, `{clusterName: demo, destination: `+c.to+`}`)
			err := server.Client.Update(t.Context(), archive)
			if c.wanted != "" {
				refused(t, err, c.wanted)
			} else if err != nil {
				t.Errorf("refused: %v", err)
			}
		})
	}
}

func TestRestore_DestinationCanBeCorrected(t *testing.T) {
	from := func(destination string) string {
		return `{restore: {from: {archive: {folder: shop/demo, destination: ` + destination + `}}}}`
	}
	object := createCluster(t, newNamespace(t), "demo", from(`{s3: {bucket: wrong}}`))
	for _, to := range []string{`{s3: {bucket: right}}`, `{gcs: {bucket: right}}`, `{volume: {claimName: archive}}`} {
		object.Object["spec"] = parseSpec(t, from(to))
		if err := server.Client.Update(t.Context(), object); err != nil {
			t.Errorf("%s is refused: %v", to, err)
		}
	}
}
