package storetest

import (
	"bytes"
	"cmp"
	"crypto/md5"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Habits are the quirks of S3-compatible stores. The zero value behaves as Amazon documents.
type Habits struct {
	// RefusesConditions is the HTTP status that rejects If-None-Match on any request: 501 at Backblaze B2
	// (github.com/sathinduga/obsidian-s3-sync-and-backup/issues/78), 400 at Alibaba OSS
	// (github.com/poco-ai/Agentero/issues/362).
	RefusesConditions int
	// RefusesDeletion is the error code that rejects a deletion: AccessDenied if the credentials lack the permission, at
	// Backblaze B2 with the message "not entitled" (github.com/nixys/nxs-backup/issues/98).
	RefusesDeletion string
	// RefusesEmptyFolders rejects names that contain //, as MinIO does (IsValidObjectPrefix in cmd/object-api-utils.go).
	RefusesEmptyFolders bool
	// AllowedPrefix is the prefix that the credentials may list, like a policy with the condition s3:prefix.
	AllowedPrefix string
	// Keys are the access keys that are accepted; empty for any.
	Keys []string
	// Page is the page size of listings. 0 means 1000, as at Amazon.
	Page int
	// Unsorted lists in the order of a hash of the names, as Storj does with their encryption
	// (github.com/storj/roadmap/issues/62). rclone 1.73 lists by time (github.com/rclone/rclone/issues/9002).
	Unsorted bool
	// Late hides objects created after this time from listings, although they can be read. NetApp StorageGRID does this
	// (github.com/it-at-m/digiwf-core/issues/1408).
	Late time.Time
	// Cold are name suffixes of objects that were moved to a class such as S3 Glacier. They are listed, but cannot be read
	// (API_GetObject, InvalidObjectState).
	Cold string
	// Breaks closes the connection after this many bytes of an object. 0 means never.
	Breaks int
}

// S3 is a bucket named "backups" on the loopback interface. It keeps its objects in memory.
type S3 struct {
	// URL is its endpoint.
	URL string

	mu       sync.Mutex
	habits   Habits
	objects  map[string]stored
	uploads  map[string]map[int][]byte
	requests []string
}

type stored struct {
	content []byte
	written time.Time
}

// NewS3Handler returns a store that the caller serves.
func NewS3Handler(habits Habits) *S3 {
	return &S3{habits: habits, objects: map[string]stored{}, uploads: map[string]map[int][]byte{}}
}

// NewS3 runs a store until the test ends.
func NewS3(t *testing.T, habits Habits) *S3 {
	t.Helper()
	s := NewS3Handler(habits)
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

// Become changes the habits.
func (s *S3) Become(habits Habits) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.habits = habits
}

// Put writes an object directly, ignoring the habits.
func (s *S3) Put(name string, content []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.objects[name] = stored{content, time.Now()}
}

// Names returns the sorted names of all objects.
func (s *S3) Names() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sortedNames()
}

// Content returns an object's content, or nil if it does not exist.
func (s *S3) Content(name string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.objects[name].content
}

// Requests returns the methods and object names of all requests so far.
func (s *S3) Requests() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests)
}

func (s *S3) sortedNames() []string {
	var names []string
	for name := range s.objects {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

var accessKey = regexp.MustCompile(`Credential=([^/]*)/`)

func (s *S3) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	content, err := readBody(r)
	if err != nil {
		writeError(w, http.StatusBadRequest, "IncompleteBody")
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	bucket, name, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	s.requests = append(s.requests, r.Method+" "+name)
	key := accessKey.FindStringSubmatch(r.Header.Get("Authorization"))
	prefix := r.URL.Query().Get("prefix")
	switch {
	case key == nil:
		writeError(w, http.StatusForbidden, "AccessDenied")
	case len(s.habits.Keys) > 0 && !slices.Contains(s.habits.Keys, key[1]):
		writeError(w, http.StatusForbidden, "InvalidAccessKeyId")
	case bucket != "backups":
		writeError(w, http.StatusNotFound, "NoSuchBucket")
	case s.habits.RefusesEmptyFolders && strings.Contains(name+prefix, "//"):
		writeError(w, http.StatusBadRequest, "XMinioInvalidObjectName")
	case name == "" && !strings.HasPrefix(prefix, s.habits.AllowedPrefix):
		writeError(w, http.StatusForbidden, "AccessDenied")
	case name == "":
		s.serveList(w, r)
	default:
		s.serveObject(w, r, name, content)
	}
}

func (s *S3) serveObject(w http.ResponseWriter, r *http.Request, name string, content []byte) {
	_, there := s.objects[name]
	upload := r.URL.Query().Get("uploadId")
	switch {
	case r.Header.Get("If-None-Match") != "" && s.habits.RefusesConditions != 0:
		writeError(w, s.habits.RefusesConditions, "NotImplemented")
	case r.Method == http.MethodPost && upload == "" && r.Header.Get("If-None-Match") != "":
		// "These APIs don't accept conditional headers": CreateMultipartUpload, UploadPart (Amazon's User Guide,
		// conditional-writes-enforce).
		writeError(w, http.StatusNotImplemented, "NotImplemented")
	case upload != "" || r.Method == http.MethodPost:
		s.serveMultipart(w, r, name, upload, content)
	case r.Method == http.MethodPut && there && r.Header.Get("If-None-Match") == "*":
		writeError(w, http.StatusPreconditionFailed, "PreconditionFailed")
	case r.Method == http.MethodPut:
		s.objects[name] = stored{content, time.Now()}
		w.Header().Set("ETag", computeETag(content))
	case r.Method == http.MethodDelete && s.habits.RefusesDeletion != "":
		writeError(w, http.StatusForbidden, s.habits.RefusesDeletion)
	case r.Method == http.MethodDelete:
		delete(s.objects, name)
		w.WriteHeader(http.StatusNoContent)
	case !there:
		writeError(w, http.StatusNotFound, "NoSuchKey")
	default:
		s.serveRead(w, r, name)
	}
}

func (s *S3) serveRead(w http.ResponseWriter, r *http.Request, name string) {
	o := s.objects[name]
	switch {
	case r.Method == http.MethodGet && s.habits.Cold != "" && strings.HasSuffix(name, s.habits.Cold):
		writeError(w, http.StatusForbidden, "InvalidObjectState")
	default:
		w.Header().Set("ETag", computeETag(o.content))
		w.Header().Set("Last-Modified", o.written.UTC().Format(http.TimeFormat))
		w.Header().Set("Content-Length", strconv.Itoa(len(o.content)))
		if n := s.habits.Breaks; n > 0 && n < len(o.content) {
			o.content = o.content[:n] // the server then closes the connection
		}
		_, _ = w.Write(o.content) // fails only if the client disconnected
	}
}

// serveMultipart takes an upload in parts, which become an object with the last request.
func (s *S3) serveMultipart(w http.ResponseWriter, r *http.Request, name, upload string, content []byte) {
	switch parts := s.uploads[upload]; {
	case upload == "":
		upload = strconv.Itoa(len(s.uploads) + 1)
		s.uploads[upload] = map[int][]byte{}
		writeXML(w, struct {
			XMLName  xml.Name `xml:"InitiateMultipartUploadResult"`
			UploadID string   `xml:"UploadId"`
		}{UploadID: upload})
	case parts == nil:
		writeError(w, http.StatusNotFound, "NoSuchUpload")
	case r.Method == http.MethodPut:
		number, _ := strconv.Atoi(r.URL.Query().Get("partNumber"))
		parts[number] = content
		w.Header().Set("ETag", computeETag(content))
	case r.Method == http.MethodPost:
		var whole bytes.Buffer
		for number := 1; number <= len(parts); number++ {
			whole.Write(parts[number])
		}
		s.objects[name] = stored{whole.Bytes(), time.Now()}
		s.uploads[upload] = nil
		writeXML(w, struct {
			XMLName           xml.Name `xml:"CompleteMultipartUploadResult"`
			Bucket, Key, ETag string
		}{Bucket: "backups", Key: name, ETag: computeETag(whole.Bytes())})
	default:
		s.uploads[upload] = nil
		w.WriteHeader(http.StatusNoContent)
	}
}

func (s *S3) serveList(w http.ResponseWriter, r *http.Request) {
	type entry struct {
		Key          string
		Size         int
		LastModified string
	}
	var page struct {
		XMLName               xml.Name `xml:"ListBucketResult"`
		IsTruncated           bool
		NextContinuationToken string
		Contents              []entry
	}
	query, most := r.URL.Query(), s.habits.Page
	if most == 0 {
		most = 1000
	}
	after := cmp.Or(query.Get("continuation-token"), query.Get("start-after"))
	for _, name := range s.listedAfter(after) {
		o := s.objects[name]
		late := !s.habits.Late.IsZero() && o.written.After(s.habits.Late)
		if !strings.HasPrefix(name, query.Get("prefix")) || late {
			continue
		}
		page.IsTruncated = len(page.Contents) == most
		if page.IsTruncated {
			page.NextContinuationToken = page.Contents[most-1].Key
			break
		}
		page.Contents = append(page.Contents, entry{name, len(o.content), o.written.UTC().Format(time.RFC3339)})
	}
	writeXML(w, page)
}

// listedAfter returns the names that follow one in the store's own order, or all of them after "".
func (s *S3) listedAfter(after string) []string {
	rank := func(name string) string {
		if s.habits.Unsorted && name != "" {
			return computeETag([]byte(name))
		}
		return name
	}
	names := slices.DeleteFunc(s.sortedNames(), func(name string) bool { return rank(name) <= rank(after) })
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(rank(a), rank(b)) })
	return names
}

func computeETag(content []byte) string {
	sum := md5.Sum(content)
	return `"` + hex.EncodeToString(sum[:]) + `"`
}

func writeXML(w http.ResponseWriter, content any) {
	w.Header().Set("Content-Type", "application/xml")
	_ = xml.NewEncoder(w).Encode(content) // fails only if the client disconnected
}

func writeError(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/xml")
	w.WriteHeader(status)
	_, _ = fmt.Fprintf(w, "<Error><Code>%s</Code><Message>as a test wants it</Message></Error>", code)
}

// readBody returns the request's content. Without TLS, clients sign it in chunks: a line with the size, the content,
// and an empty line.
func readBody(r *http.Request) ([]byte, error) {
	content, err := io.ReadAll(r.Body)
	if err != nil || !strings.HasPrefix(r.Header.Get("X-Amz-Content-Sha256"), "STREAMING") {
		return content, err
	}
	var whole []byte
	for len(content) > 0 {
		line, rest, _ := bytes.Cut(content, []byte("\r\n"))
		size, _, _ := strings.Cut(string(line), ";")
		n, err := strconv.ParseInt(size, 16, 64)
		if err != nil || int(n) > len(rest) {
			return nil, fmt.Errorf("a chunk has the size %q", size)
		}
		if n == 0 {
			break
		}
		whole, content = append(whole, rest[:n]...), bytes.TrimPrefix(rest[n:], []byte("\r\n"))
	}
	return whole, nil
}
