package driver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// survivesFaults runs the contract against a server. The environment must have static credentials for it.
func survivesFaults(t *testing.T, server string, answers storetest.Answers, at func(endpoint string) v1alpha1.ArchiveDestination) {
	storetest.SurvivesFaults(t, server, answers, partBytes, func(t *testing.T, endpoint string, silent bool) store.Store {
		defer func(limit, perByte time.Duration) { silenceLimit, slowestByte = limit, perByte }(silenceLimit, slowestByte)
		if silent {
			silenceLimit = 10 * time.Second // the fault never answers, but a busy server takes seconds for a part
			slowestByte = 0
		}
		storage, _, err := (&Place{Destination: at(endpoint)}).whole()
		if err != nil {
			t.Fatal(err)
		}
		return storage
	})
}

// The model ignores ranges, so this also shows that a download is resumed on such a store.
func TestS3_FaultsOfModel(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "testsecret")
	s := storetest.NewS3(t, storetest.Habits{})
	survivesFaults(t, s.URL, storetest.S3Answers, func(endpoint string) v1alpha1.ArchiveDestination {
		d := s.Destination()
		d.Endpoint = &endpoint
		return v1alpha1.ArchiveDestination{S3: &d}
	})
}

// operations are all that can be asked of a store.
var operations = map[string]func(*testing.T, store.Store) error{
	"create": func(t *testing.T, s store.Store) error { return s.Create(t.Context(), "log/1", strings.NewReader("x")) },
	"list":   func(t *testing.T, s store.Store) error { _, err := s.List(t.Context(), "", nil); return err },
	"read":   func(t *testing.T, s store.Store) error { _, err := readAll(t.Context(), s, "log/1"); return err },
	"delete": func(t *testing.T, s store.Store) error { return s.Delete(t.Context(), "log/1") },
}

// storesAnswering opens each kind of storage on a server of the test.
func storesAnswering(t *testing.T, handler http.HandlerFunc) map[string]store.Store {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return storesAt(t, server.URL)
}

// failEverywhere tries the operations on all stores at once, because the clients pause between their attempts.
func failEverywhere(t *testing.T, stores map[string]store.Store, check func(name string, err error), only ...string) {
	var group sync.WaitGroup
	for provider, storage := range stores {
		for _, operation := range only {
			group.Go(func() {
				if err := operations[operation](t, store.Destination(storage)); err == nil {
					t.Errorf("%s: %s succeeds", provider, operation)
				} else {
					check(provider+": "+operation, err)
				}
			})
		}
	}
	group.Wait()
}

func TestStores_WrongCredentialsTakeOneRequest(t *testing.T) {
	var requests atomic.Int64
	stores := storesAnswering(t, func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		refusesAzure(w, http.StatusUnauthorized, "AuthenticationFailed")
		fmt.Fprint(w, "<Error><Code>InvalidAccessKeyId</Code></Error>")
	})
	for provider, storage := range stores {
		for name, operation := range operations {
			err := operation(t, storage)
			if n := requests.Swap(0); n != 1 || !errors.Is(err, store.ErrCredentials) {
				t.Errorf("%s: %s takes %d requests, and ends with %v", provider, name, n, err)
			}
		}
	}
}

func TestTryFor_NamesThrottling(t *testing.T) {
	var group sync.WaitGroup
	defer group.Wait()
	for throttles, stores := range map[bool]map[string]store.Store{
		true:  storesAnswering(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTooManyRequests) }),
		false: storesAnswering(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }),
	} {
		for provider, storage := range stores {
			group.Go(func() {
				err := TryFor(t.Context(), 3*time.Second, func(ctx context.Context) error {
					_, err := storage.List(ctx, "", nil)
					return err
				})
				if !errors.Is(err, context.DeadlineExceeded) || strings.Contains(err.Error(), "throttling") != throttles {
					t.Errorf("%s (throttles: %t): the error is %v", provider, throttles, err)
				}
			})
		}
	}
}

func TestStores_LastingFailuresHaveNoCredential(t *testing.T) {
	const marker = "PlantedMarker"
	t.Setenv("AWS_SESSION_TOKEN", "token"+marker)
	var connections sync.Map
	stores := map[string]map[string]store.Store{}
	for fault, handler := range map[string]http.HandlerFunc{
		"hangs up": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"echoes": func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusTeapot)
			fmt.Fprintf(w, "<Error><Message>%s %s %s</Message></Error>", r.URL.Query().Encode(),
				r.Header.Get("X-Amz-Security-Token"), r.Header.Get("Authorization"))
		},
		"breaks off, and hangs up":     breakOffThen(&connections, func(http.ResponseWriter) { panic(http.ErrAbortHandler) }),
		"breaks off, and has nothing":  breakOffThen(&connections, func(w http.ResponseWriter) { refusesAzure(w, 404, "BlobNotFound") }),
		"breaks off, and then refuses": breakOffThen(&connections, func(w http.ResponseWriter) { w.WriteHeader(http.StatusForbidden) }),
		"breaks off, and has another object": breakOffThen(&connections, func(w http.ResponseWriter) {
			w.Header().Set("ETag", `"2"`)
			fmt.Fprint(w, "0123456789")
		}),
	} {
		server := httptest.NewServer(handler)
		t.Cleanup(server.Close)
		stores[fault] = storesAt(t, server.URL)
		secret := storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=" + marker + "%3D"})
		at := v1alpha1.ArchiveDestination{Azure: &v1alpha1.AzureDestination{Account: "a", Container: "c", Endpoint: &server.URL}}
		var err error
		if stores[fault]["Azure"], _, err = (&Place{Destination: at, Credentials: secret}).whole(); err != nil {
			t.Fatal(err)
		}
	}
	var group sync.WaitGroup
	for fault := range stores {
		tried := []string{"read"}
		if !strings.HasPrefix(fault, "breaks off") {
			tried = append(tried, "create", "list", "delete")
		}
		group.Go(func() {
			failEverywhere(t, stores[fault], func(name string, err error) {
				if text := err.Error(); strings.Contains(text, marker) || strings.Contains(text, "Bearer ey") {
					t.Errorf("the store %s: %s shows a credential: %v", fault, name, err)
				}
				for _, fact := range []error{fs.ErrNotExist, archive.ErrNoKey, store.ErrUnreadable, store.ErrRefused} {
					if errors.Is(err, fact) {
						t.Errorf("the store %s: %s ends with %v, which says: %v", fault, name, err, fact)
					}
				}
				if fault == "hangs up" && archive.FaultOf(err) != report.FaultUnreachable {
					t.Errorf("the store %s: %s gets the advice for fault %d: %v", fault, name, archive.FaultOf(err), err)
				}
			}, tried...)
		})
	}
	group.Wait()
}

// breakOffThen sends half of an object, and answers all later requests for it in another way.
func breakOffThen(begun *sync.Map, later func(http.ResponseWriter)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		if _, again := begun.LoadOrStore(r.Host+r.URL.Path, true); again {
			later(w)
			return
		}
		w.Header().Set("ETag", `"1"`)
		w.Header().Set("Content-Length", "10")
		_, _ = io.WriteString(w, "01234")
	}
}

// Such a server answers every GET and HEAD with its start page.
func TestStores_WebServerStoresNothing(t *testing.T) {
	stores := storesAnswering(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			w.WriteHeader(http.StatusMethodNotAllowed)
		}
		w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
		fmt.Fprint(w, "<html></html>")
	})
	failEverywhere(t, stores, func(string, error) {}, "create")
}
