package driver

import (
	"context"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/quorate/quorate/internal/archive/store"
)

const (
	redaction = "REDACTED"
	// shortestSecret keeps a key such as "test" from mangling messages. No store issues one that short.
	shortestSecret = 8
)

// credentialForms match a SAS signature, the ID of a GCS upload (which is enough to continue it), and a token in a
// header. The first group is kept.
var credentialForms = regexp.MustCompile(`(?i)(\bsig=|\bupload_id=|\bBearer |Security-Token: ?)[^\s"'&<]+`)

// redacting is a store whose errors contain no credential. They end up in logs and in the status, and can quote a
// request's URL, or the page of a proxy that repeats the request.
type redacting struct {
	store  store.Store
	secret keys
}

// reworded is an error with another text. It keeps the type, on which the advice in the status depends.
type reworded struct {
	text  string
	cause error
}

func (r *reworded) Error() string { return r.text }
func (r *reworded) Unwrap() error { return r.cause }

func (r redacting) redact(err error) error {
	if err == nil {
		return nil
	}
	text := credentialForms.ReplaceAllString(err.Error(), "${1}"+redaction)
	values, _ := r.secret.read(s3Keys...) // if that fails, no request was sent with them
	for _, name := range []string{"AWS_SESSION_TOKEN", "AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY"} {
		if len(values[name]) >= shortestSecret {
			text = strings.ReplaceAll(text, values[name], redaction)
		}
	}
	return &reworded{text, err}
}

func (r redacting) Create(ctx context.Context, name string, content io.Reader) error {
	return r.redact(r.store.Create(ctx, name, content))
}

func (r redacting) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := r.store.Open(ctx, name)
	if err != nil {
		return nil, r.redact(err)
	}
	return redactingObject{object, r}, nil
}

func (r redacting) List(ctx context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	objects, err := r.store.List(ctx, prefix, skip)
	return objects, r.redact(err)
}

func (r redacting) Delete(ctx context.Context, name string) error {
	return r.redact(r.store.Delete(ctx, name))
}

type redactingObject struct {
	io.ReadCloser
	from redacting
}

func (o redactingObject) Read(b []byte) (int, error) {
	n, err := o.ReadCloser.Read(b)
	if errors.Is(err, io.EOF) {
		return n, err
	}
	return n, o.from.redact(err)
}
