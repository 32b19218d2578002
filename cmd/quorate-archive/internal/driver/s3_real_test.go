//go:build integration

package driver

import (
	"slices"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// gateway runs an S3 server with a bucket, and gives this process its keys.
func gateway(t *testing.T) v1alpha1.S3Destination {
	t.Helper()
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "testsecret")
	address := server(t, "QUORATE_S3_SERVER", []string{"ROOT_ACCESS_KEY=test", "ROOT_SECRET_KEY=testsecret"},
		"--port", "HOST:PORT", "--iam-dir", t.TempDir(), "posix", "DATA")
	d := v1alpha1.S3Destination{Bucket: "backups", Endpoint: &address, Region: new("us-east-1")}
	b, err := openS3(d, "")
	if err != nil {
		t.Fatal(err)
	}
	client, err := b.client.get()
	if err != nil {
		t.Fatal(err)
	}
	if err := client.MakeBucket(t.Context(), d.Bucket, minio.MakeBucketOptions{Region: "us-east-1"}); err != nil {
		t.Fatal(err)
	}
	return d
}

func TestS3_StoreContract(t *testing.T) {
	storage, err := openS3(gateway(t), "")
	if err != nil {
		t.Fatal(err)
	}
	storetest.KeepsPromises(t, storage, partBytes)
}

func TestS3_ErrorsAreExplained(t *testing.T) {
	d := gateway(t)
	elsewhere := d
	elsewhere.Bucket = "missing"
	refusals{
		"another bucket": {at: v1alpha1.ArchiveDestination{S3: &elsewhere}, want: "there is no bucket missing"},
		"a wrong secret": {
			at:          v1alpha1.ArchiveDestination{S3: &d},
			environment: map[string]string{"AWS_SECRET_ACCESS_KEY": "wrong"},
			want:        "the store rejected the credentials",
		},
	}.explained(t)
}

// In a store that is backed by a file system, an object name cannot have an empty segment.
func TestPrefix_LegacyOnFileBackedStore(t *testing.T) {
	d := gateway(t)
	b, err := openS3(d, "")
	if err != nil {
		t.Fatal(err)
	}
	write(t, b, "etcd//shop/demo/first/log/1", "one")
	for _, prefix := range []string{"etcd/", "etcd"} {
		d.Prefix = &prefix
		p := Place{Destination: v1alpha1.ArchiveDestination{S3: &d}, Folder: "shop/demo"}
		storage, err := p.Open()
		if err != nil {
			t.Fatal(err)
		}
		write(t, storage, "first/log/2", "two")
		if got := names(t, storage); !slices.Equal(got, []string{"first/log/1", "first/log/2"}) {
			t.Errorf("%q: the archive has %q", prefix, got)
		}
	}
}

func TestS3_Faults(t *testing.T) {
	d := gateway(t)
	survivesFaults(t, *d.Endpoint, storetest.S3Answers, func(endpoint string) v1alpha1.ArchiveDestination {
		return v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: d.Bucket, Region: d.Region, Endpoint: &endpoint}}
	})
}
