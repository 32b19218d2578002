package driver

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
)

const (
	amazon = "https://s3.amazonaws.com"
	// partBytes is what an upload keeps in memory. S3 takes 10,000 parts, so that an object has 156 GiB at most.
	partBytes = 16 << 20
	// anyContent is the type of all objects, so that no client guesses one.
	anyContent = "application/octet-stream"
	// s3Attempts is how often the client sends a request that fails.
	s3Attempts = 3
	// caPath is where the CA of an endpoint is mounted.
	caPath = "/ca/ca.crt"
)

// s3Keys are the keys of a Secret with credentials for S3.
var s3Keys = []string{
	"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_SESSION_TOKEN",
}

// bucket is a Store in S3.
type bucket struct {
	client *current[*minio.Client]
	name   string
	// identity provides the credentials if no Secret does.
	identity amazonIdentity
	// unused is the path of the endpoint, which the API admits and says is ignored.
	unused string
	// encryption is what uploads ask for; nil for the bucket's default.
	encryption encrypt.ServerSide
	// unconditional means that the store rejects conditional writes.
	unconditional atomic.Bool
}

func openS3(d v1alpha1.S3Destination, secret keys) (*bucket, error) {
	u, err := url.Parse(cmp.Or(ptr.Deref(d.Endpoint, ""), amazon))
	if err != nil {
		return nil, fmt.Errorf("the endpoint of the store: %w", err)
	}
	b := &bucket{name: d.Bucket, unused: strings.Trim(u.Path, "/")}
	switch ptr.Deref(d.ServerSideEncryption, "") {
	case "":
	case v1alpha1.ServerSideEncryptionAES256:
		b.encryption = encrypt.NewSSE()
	case v1alpha1.ServerSideEncryptionKMS:
		b.encryption, _ = encrypt.NewSSEKMS(ptr.Deref(d.KMSKeyID, ""), nil) // only a context can be invalid
	default:
		return nil, fmt.Errorf("serverSideEncryption is %q: use AES256 or aws:kms", *d.ServerSideEncryption)
	}
	b.client = &current[*minio.Client]{
		read: func() (map[string]string, error) {
			values, err := secret.read(s3Keys...)
			if err != nil {
				return nil, err
			}
			ca, _ := ReadFile(caPath) // trust reports any problem with it
			values[caPath] = string(ca)
			return values, nil
		},
		open: func(values map[string]string) (*minio.Client, error) {
			return b.newClient(u, ptr.Deref(d.Region, ""), values)
		},
	}
	_, err = b.client.get()
	return b, err
}

// S3WithClient returns a bucket that is reached through the given client, such as one with a test's transport.
func S3WithClient(client *minio.Client, name string) store.Store {
	return &bucket{name: name, client: &current[*minio.Client]{
		read: func() (map[string]string, error) { return nil, nil },
		open: func(map[string]string) (*minio.Client, error) { return client, nil },
	}}
}

// newClient takes the keys of a Secret, or else the identity of the Pod.
func (b *bucket) newClient(u *url.URL, region string, values map[string]string) (*minio.Client, error) {
	connections, err := minio.DefaultTransport(u.Scheme == "https")
	if err != nil {
		return nil, fmt.Errorf("prepare connections to the store: %w", err)
	}
	connections.Proxy = storeProxy()
	connections.MaxIdleConnsPerHost = archive.ParallelReads
	if err := trust(connections); err != nil {
		return nil, err
	}
	id := cmp.Or(values["AWS_ACCESS_KEY_ID"], values["AWS_ACCESS_KEY"])
	key := cmp.Or(values["AWS_SECRET_ACCESS_KEY"], values["AWS_SECRET_KEY"])
	if (id == "") != (key == "") {
		return nil, errors.New("the credentials have only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: " +
			"both are needed")
	}
	identity := credentials.NewStaticV4(id, key, values["AWS_SESSION_TOKEN"])
	b.identity.failed.Store(nil)
	if id == "" {
		identity = credentials.NewChainCredentials([]credentials.Provider{&b.identity})
	}
	client, err := minio.New(u.Host, &minio.Options{
		Creds: identity, Secure: u.Scheme == "https", Region: region,
		Transport: newTransport(connections, false), MaxRetries: s3Attempts,
	})
	if err != nil {
		return nil, fmt.Errorf("the endpoint of the store: %w", err)
	}
	// The client prefers Amazon's dual-stack addresses, which interface endpoints of a closed network do not cover.
	client.SetS3EnableDualstack(strings.Contains(u.Host, ".dualstack."))
	return client, nil
}

// trust adds the destination's CA to the CAs of the image.
func trust(transport *http.Transport) error {
	pem, err := ReadFile(caPath)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the CA of the store: %w", err)
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	if !pool.AppendCertsFromPEM(pem) {
		return errors.New("the Secret with the CA of the store has no certificate in ca.crt")
	}
	transport.TLSClientConfig = &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}
	return nil
}

// Create uploads an object in one request if it fits in memory, and otherwise as a multipart upload.
func (b *bucket) Create(ctx context.Context, name string, content io.Reader) error {
	client, err := b.client.get()
	if err != nil {
		return err
	}
	first, size, err := readFirstPart(content)
	if err != nil {
		return fmt.Errorf("read the data to upload: %w", err)
	}
	if size >= 0 && !b.unconditional.Load() {
		options := b.uploadOptions()
		options.SetMatchETagExcept("*")
		_, err := client.PutObject(ctx, b.name, name, bytes.NewReader(first.Bytes()), size, options)
		switch answer := minio.ToErrorResponse(err); {
		case answer.StatusCode == http.StatusPreconditionFailed:
			return nil // it is there
		case answer.Code == minio.NotImplemented:
			b.unconditional.Store(true)
		case answer.Code == "ConditionalRequestConflict": // a concurrent writer was creating it
		default:
			return b.explainUpload(ctx, name, err)
		}
	}
	// Some stores do not support conditions, and Amazon S3 accepts none at the start of a multipart upload. That is
	// harmless, because an object's name determines its content.
	if _, err := client.StatObject(ctx, b.name, name, minio.StatObjectOptions{}); err == nil {
		return nil // it is there
	}
	_, err = client.PutObject(ctx, b.name, name, io.MultiReader(first, content), size, b.uploadOptions())
	return b.explainUpload(ctx, name, err)
}

// readFirstPart also returns the size of the content, or -1 if it needs a multipart upload.
func readFirstPart(content io.Reader) (*bytes.Buffer, int64, error) {
	const small = 1 << 20
	var first bytes.Buffer
	_, err := io.CopyN(&first, content, small)
	if err == nil {
		first.Grow(partBytes - small + bytes.MinRead) // by doubling, it would end at twice the size
		_, err = io.CopyN(&first, content, partBytes-small)
	}
	if errors.Is(err, io.EOF) {
		return &first, int64(first.Len()), nil
	}
	return &first, -1, err
}

// explainUpload returns nil if the object is stored after all.
func (b *bucket) explainUpload(ctx context.Context, name string, err error) error {
	return unlessStored(ctx, b, name, minio.ToErrorResponse(err).StatusCode, b.explain(err))
}

// uploadOptions use a checksum that all stores support, and that stores with object locks require.
func (b *bucket) uploadOptions() minio.PutObjectOptions {
	return minio.PutObjectOptions{
		SendContentMd5: true, PartSize: partBytes, ContentType: anyContent, ServerSideEncryption: b.encryption,
	}
}

// Open reads an object.
func (b *bucket) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	return startDownload(ctx, name, b.openRest)
}

func (b *bucket) openRest(ctx context.Context, name string, offset int64) (rest, error) {
	client, err := b.client.get()
	if err != nil {
		return rest{}, err
	}
	var options minio.GetObjectOptions
	if offset > 0 {
		options.Set("Range", rangeFrom(offset))
	}
	// The client's own GetObject asks for the properties first, which an object in cold storage has, too.
	object, _, header, err := (minio.Core{Client: client}).GetObject(ctx, b.name, name, options)
	switch minio.ToErrorResponse(err).Code {
	case minio.NoSuchKey:
		// A missing bucket is reported in the same way.
		if there, bucketErr := client.BucketExists(ctx, b.name); bucketErr == nil && !there {
			return rest{}, b.explain(minio.ErrorResponse{Code: minio.NoSuchBucket})
		}
		return rest{}, fmt.Errorf("read %s: %w", name, fs.ErrNotExist)
	case minio.InvalidObjectState:
		return rest{}, fmt.Errorf("read %s: %w: a lifecycle rule has moved it to cold storage. Restore it there, and "+
			"exclude the archive from that rule", name, store.ErrUnreadable)
	}
	if err != nil {
		return rest{}, b.explain(err)
	}
	return restOf(object, header), nil
}

// List requests 1,000 names at a time.
func (b *bucket) List(ctx context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	client, err := b.client.get()
	if err != nil {
		return nil, err
	}
	l := store.Listing{Skip: skip}
	for l.More() {
		before := l.From[:max(0, len(l.From)-1)] // S3 leaves out the name that it starts after
		options := minio.ListObjectsOptions{Prefix: prefix, Recursive: true, StartAfter: before}
		for o := range client.ListObjectsIter(ctx, b.name, options) {
			if o.Err != nil {
				return nil, b.explain(o.Err)
			}
			if !l.Add(store.Object{Name: o.Key, Size: o.Size}) {
				break
			}
		}
	}
	return l.Objects(), b.explain(ctx.Err()) // between two pages, the client ends a canceled listing without an error
}

// Delete removes an object.
func (b *bucket) Delete(ctx context.Context, name string) error {
	client, err := b.client.get()
	if err != nil {
		return err
	}
	err = client.RemoveObject(ctx, b.name, name, minio.RemoveObjectOptions{})
	answer := minio.ToErrorResponse(err)
	switch answer.StatusCode {
	case http.StatusForbidden, http.StatusMethodNotAllowed, http.StatusConflict:
		// Each store has its own codes for a missing permission, a lock and a retention.
		if !unknownKeys(answer.Code) && b.identity.failure() == nil {
			return fmt.Errorf("delete %s: %w", name, store.ErrKept)
		}
	}
	return b.explain(err)
}

// unknownKeys reports whether the store does not accept the keys, whatever they are used for.
func unknownKeys(code string) bool {
	switch code {
	case minio.InvalidAccessKeyID, minio.SignatureDoesNotMatch, "ExpiredToken", "InvalidToken", "Unauthorized":
		return true
	}
	return false
}

// explain says what the user can do about a request that the store rejected.
func (b *bucket) explain(err error) error {
	if err == nil {
		return nil
	}
	if err = b.advise(err); b.unused != "" {
		return fmt.Errorf("%w (the path /%s of s3.endpoint is ignored: only its host is used)", err, b.unused)
	}
	return err
}

func (b *bucket) advise(err error) error {
	r, role := minio.ToErrorResponse(err), ""
	if serviceAccount() != "" {
		role = " for " + amazonRole()
	}
	switch answer := r.Code + role + ": " + r.Error(); {
	case r.Code == minio.NoSuchBucket:
		return fmt.Errorf("there is no bucket %s: create it, or specify another one in a new EtcdArchive", b.name)
	case unknownKeys(r.Code):
		return cmp.Or(b.identity.failure(), rejected(answer))
	case r.Code == minio.AccessDenied:
		return cmp.Or(b.identity.failure(), denied(answer))
	case r.StatusCode == http.StatusBadRequest:
		return denied(answer)
	default:
		return fmt.Errorf("the request to the store failed: %w", err)
	}
}
