package driver

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
)

// namingKeys is a store whose errors say if a Secret has none of the keys that are read from it. Such a Secret is not
// refused: it may hold only a proxy's address next to a workload identity, and a public CA needs no ca.crt.
type namingKeys struct {
	store store.Store
	place *Place
	// caFile is where the key ca.crt is mounted.
	caFile string
}

// withKeyNames adds those names to the errors of a store.
func (p *Place) withKeyNames(storage store.Store) namingKeys { return namingKeys{storage, p, caPath} }

// explain looks at the Secrets only after a failure, and so also notices a corrected one.
func (n namingKeys) explain(err error) error {
	if err == nil || isAnswer(err) {
		return err
	}
	hint := n.missingCredentials()
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		hint = n.missingCA()
	}
	if hint == "" {
		return err
	}
	return fmt.Errorf("%w; %s", err, hint)
}

// isAnswer reports whether the error does not mean that a request has failed.
func isAnswer(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrKept) || errors.Is(err, store.ErrUnreadable) ||
		errors.Is(err, context.Canceled)
}

func (n namingKeys) missingCredentials() string {
	switch d := n.place.Destination; {
	case d.S3 != nil && n.lacksAll("AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY"):
		return n.describe(d.S3.CredentialsSecret) + " lacks the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	case d.Azure != nil && n.lacksAll("AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN"):
		return n.describe(d.Azure.CredentialsSecret) + " lacks the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN"
	default:
		return ""
	}
}

// lacksAll reports whether there is a directory with credentials, but no value for any of the keys.
func (n namingKeys) lacksAll(names ...string) bool {
	values, err := keys(n.place.Credentials).read(names...)
	found := ""
	for _, name := range names {
		found = cmp.Or(found, values[name])
	}
	return n.place.Credentials != "" && err == nil && found == ""
}

func (n namingKeys) describe(secret *v1alpha1.SecretName) string {
	if secret == nil { // it is being run by hand
		return "the directory " + n.place.Credentials
	}
	return "Secret " + secret.Name
}

func (n namingKeys) missingCA() string {
	s3 := n.place.Destination.S3
	if s3 == nil || s3.CASecret == nil || !lacksKey(n.caFile) {
		return ""
	}
	return "Secret " + s3.CASecret.Name + " lacks the key ca.crt"
}

// lacksKey reports whether a Secret is mounted, but has no key for the file.
func lacksKey(file string) bool {
	_, ofDirectory := os.Stat(filepath.Dir(file))
	_, ofFile := os.Stat(file)
	return ofDirectory == nil && errors.Is(ofFile, fs.ErrNotExist)
}

// nameKey adds to the error of a file that Pods mount from a Secret which key that is.
func nameKey(err error, file, field, key string) error {
	if !strings.HasSuffix(file, "/"+key) || !lacksKey(file) {
		return err
	}
	return fmt.Errorf("%w; the Secret in %s lacks the key %s", err, field, key)
}

func (n namingKeys) Create(ctx context.Context, name string, content io.Reader) error {
	return n.explain(n.store.Create(ctx, name, content))
}

func (n namingKeys) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := n.store.Open(ctx, name)
	return object, n.explain(err)
}

func (n namingKeys) List(ctx context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	objects, err := n.store.List(ctx, prefix, skip)
	return objects, n.explain(err)
}

func (n namingKeys) Delete(ctx context.Context, name string) error {
	return n.explain(n.store.Delete(ctx, name))
}
