package driver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"strings"

	"cloud.google.com/go/auth"
	"cloud.google.com/go/auth/credentials"
	"cloud.google.com/go/auth/httptransport"
	"google.golang.org/api/googleapi"
	"google.golang.org/api/option"
	"google.golang.org/api/storage/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
)

// googleBucket is a Store in Google Cloud Storage.
type googleBucket struct {
	client *current[*storage.ObjectsService]
	name   string
}

// googleKey names the file with the key of a service account, which is the content of a Secret.
const googleKey = "GOOGLE_APPLICATION_CREDENTIALS"

func openGCS(d v1alpha1.GCSDestination) (*googleBucket, error) {
	b := &googleBucket{name: d.Bucket, client: &current[*storage.ObjectsService]{
		read: readGoogleKey,
		open: func(values map[string]string) (*storage.ObjectsService, error) { return googleClient(d, values) },
	}}
	_, err := b.client.get()
	return b, err
}

// readGoogleKey returns the content of the file that the environment names, if it names one.
func readGoogleKey() (map[string]string, error) {
	path := os.Getenv(googleKey)
	if path == "" {
		return map[string]string{}, nil
	}
	content, err := ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", googleKey, nameKey(err, path, "credentialsSecret", googleKey))
	}
	return map[string]string{googleKey: string(content)}, nil
}

// googleCredentials uses the key if there is one. Otherwise Google provides the Pod's identity.
func googleCredentials(bucket string, values map[string]string) (identity *auth.Credentials, err error) {
	options := &credentials.DetectOptions{
		Scopes: []string{storage.DevstorageReadWriteScope}, UseSelfSignedJWT: true, Client: storeClient(false),
	}
	key, hasKey := values[googleKey]
	if !hasKey {
		if identity, err = credentials.DetectDefault(options); err != nil {
			return nil, noIdentity(err)
		}
		return googlePodCredentials(identity), nil
	}
	var file struct{ Type credentials.CredType }
	if err = json.Unmarshal([]byte(key), &file); err == nil {
		identity, err = credentials.NewCredentialsFromJSON(file.Type, []byte(key), options)
	}
	if err != nil {
		return nil, fmt.Errorf("the credentials for bucket %s: %s is not a JSON key: %w", bucket, googleKey, err)
	}
	return identity, nil
}

func googleClient(d v1alpha1.GCSDestination, values map[string]string) (*storage.ObjectsService, error) {
	identity, err := googleCredentials(d.Bucket, values)
	if err != nil {
		return nil, err
	}
	client := storeClient(true) // Google's client makes only one attempt
	if err := httptransport.AddAuthorizationMiddleware(client, identity); err != nil {
		return nil, fmt.Errorf("prepare connections to the store: %w", err)
	}
	options := []option.ClientOption{option.WithHTTPClient(client)}
	if endpoint := strings.TrimSuffix(ptr.Deref(d.Endpoint, ""), "/"); endpoint != "" {
		options = append(options, option.WithEndpoint(endpoint+"/storage/v1/"))
	}
	service, err := storage.NewService(context.Background(), options...)
	if err != nil {
		return nil, fmt.Errorf("prepare connections to the store: %w", err)
	}
	return service.Objects, nil
}

// Create uploads an object in one request if it fits in memory, and otherwise as a multipart upload.
func (b *googleBucket) Create(ctx context.Context, name string, content io.Reader) error {
	objects, err := b.client.get()
	if err != nil {
		return err
	}
	_, err = objects.Insert(b.name, &storage.Object{Name: name}).IfGenerationMatch(0).Context(ctx).
		Media(content, googleapi.ChunkSize(partBytes), googleapi.EnableAutoChecksum(), googleapi.ContentType(anyContent)).
		Do()
	if answers(err, http.StatusPreconditionFailed) {
		return nil // it is there
	}
	if answer, is := errors.AsType[*googleapi.Error](err); is {
		return unlessStored(ctx, b, name, answer.Code, b.explain(err))
	}
	return b.explain(err)
}

// Open reads an object.
func (b *googleBucket) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	return startDownload(ctx, name, b.openRest)
}

func (b *googleBucket) openRest(ctx context.Context, name string, offset int64) (rest, error) {
	objects, err := b.client.get()
	if err != nil {
		return rest{}, err
	}
	call := objects.Get(b.name, name).Context(ctx)
	if offset > 0 {
		call.Header().Set("Range", rangeFrom(offset))
	}
	answer, err := call.Download() //nolint:bodyclose // who reads it closes it
	if answers(err, http.StatusNotFound) {
		// A missing bucket is reported in the same way.
		if _, listErr := objects.List(b.name).MaxResults(1).Context(ctx).Do(); answers(listErr, http.StatusNotFound) {
			return rest{}, b.explain(listErr)
		}
		return rest{}, fmt.Errorf("read %s: %w", name, fs.ErrNotExist)
	}
	if err != nil {
		return rest{}, b.explain(err)
	}
	return restOf(answer.Body, answer.Header), nil
}

// List requests 1,000 names at a time.
func (b *googleBucket) List(ctx context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	objects, err := b.client.get()
	if err != nil {
		return nil, err
	}
	l := store.Listing{Skip: skip}
	for err == nil && l.More() {
		err = listPages(objects.List(b.name).Prefix(prefix).Context(ctx), &l)
	}
	if err != nil {
		return nil, b.explain(err)
	}
	return l.Objects(), nil
}

func listPages(call *storage.ObjectsListCall, l *store.Listing) error {
	if l.From != "" {
		call.StartOffset(l.From)
	}
	for token := ""; ; {
		page, err := call.PageToken(token).Fields("nextPageToken", "items(name,size)").Do()
		if err != nil {
			return err
		}
		for _, o := range page.Items {
			if !l.Add(store.Object{Name: o.Name, Size: int64(o.Size)}) {
				return nil
			}
		}
		if token = page.NextPageToken; token == "" {
			return nil
		}
	}
}

// Delete removes an object.
func (b *googleBucket) Delete(ctx context.Context, name string) error {
	objects, err := b.client.get()
	if err != nil {
		return err
	}
	err = objects.Delete(b.name, name).Context(ctx).Do()
	switch {
	case answers(err, http.StatusNotFound):
		return nil
	case answers(err, http.StatusForbidden):
		return fmt.Errorf("delete %s: %w", name, store.ErrKept)
	default:
		return b.explain(err)
	}
}

// answers reports whether the error is a response with the status.
func answers(err error, status int) bool {
	answer, is := errors.AsType[*googleapi.Error](err)
	return is && answer.Code == status
}

// explain says what the user can do about a request that the store rejected.
func (b *googleBucket) explain(err error) error {
	_, noToken := errors.AsType[*auth.Error](err)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrNoIdentity):
		return cmp.Or(errors.Unwrap(err), err) // without the URL of the storage, which was not asked
	case answers(err, http.StatusNotFound):
		return fmt.Errorf("there is no bucket %s: create it, or specify another one in a new EtcdArchive", b.name)
	case answers(err, http.StatusBadRequest), answers(err, http.StatusForbidden):
		return denied(err.Error())
	case answers(err, http.StatusUnauthorized), noToken:
		return rejected(err.Error())
	default:
		return fmt.Errorf("the request to the store failed: %w", err)
	}
}
