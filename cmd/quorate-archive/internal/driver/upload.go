package driver

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/quorate/quorate/internal/archive/store"
)

// unlessStored returns the error of an upload that the store answered with this status, or nil if the object exists.
// A store with locks may refuse an existing name before it checks the upload's condition, as R2 does with 409. And a
// multipart upload that is completed again, after a lost response, is not found.
//
// Invariant: only a listing that has the name counts, because the archiver then deletes its only copy. A web server at
// a wrong endpoint can answer 200 to a request for any single object.
func unlessStored(ctx context.Context, storage store.Store, name string, status int, failure error) error {
	refused := status >= http.StatusBadRequest && status < http.StatusInternalServerError
	lockedOut := errors.Is(failure, store.ErrCredentials) || errors.Is(failure, store.ErrNoIdentity)
	if !refused || lockedOut || status == http.StatusTooManyRequests {
		return failure
	}
	objects, err := storage.List(ctx, name, nil)
	if err == nil && slices.ContainsFunc(objects, func(o store.Object) bool { return o.Name == name }) {
		return nil
	}
	return failure
}
