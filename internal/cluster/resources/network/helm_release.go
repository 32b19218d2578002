package network

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

const (
	// maxRelease bounds an unpacked release. Its Secret holds at most 1 MiB.
	maxRelease = 32 << 20
	maxHooks   = 10_000
	// maxName is the longest name of a Kubernetes object.
	maxName = 253
)

// HelmRelease is what matters in the latest revision of a Helm release. It is zero if there is none.
type HelmRelease struct {
	Name string
	// Hook is the name of a hook that removes members, if it has one.
	Hook string
}

// ParseRelease reads the Secret in which Helm 3 and 4 store one revision, as JSON in gzip in base64
// (helm.sh/helm, pkg/storage/driver/util.go).
func ParseRelease(secret *corev1.Secret) (HelmRelease, error) {
	var release struct {
		Name  string     `json:"name"`
		Hooks hookSearch `json:"hooks"`
	}
	text, err := unpackRelease(secret.Data["release"])
	if err == nil {
		err = json.Unmarshal(text, &release)
	}
	if err != nil {
		return HelmRelease{}, fmt.Errorf("decode the Helm release in Secret %s: %w", secret.Name, err)
	}
	return HelmRelease{
		Name: reasons.Shorten(release.Name, maxName), Hook: reasons.Shorten(release.Hooks.found, maxName),
	}, nil
}

func unpackRelease(packed []byte) ([]byte, error) {
	unpacked, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(packed)))
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(unpacked, maxRelease+1))
	switch {
	case err != nil:
		return nil, err
	case len(text) > maxRelease:
		return nil, fmt.Errorf("it has more than %d MiB", maxRelease>>20)
	case !utf8.Valid(text): // Helm writes none, and decoding would triple each invalid byte
		return nil, errors.New("it is not UTF-8")
	default:
		return text, nil
	}
}

// hookSearch decodes a list of hooks one at a time, and keeps only the name of the first that removes members.
type hookSearch struct {
	found    string
	searched bool
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *hookSearch) UnmarshalJSON(list []byte) error {
	if s.searched {
		return errors.New("it has several lists of hooks")
	}
	s.searched = true
	hooks := json.NewDecoder(bytes.NewReader(list))
	if _, err := hooks.Token(); err != nil {
		return err
	}
	for seen := 0; s.found == "" && hooks.More(); seen++ {
		if seen == maxHooks {
			return fmt.Errorf("it has more than %d hooks", maxHooks)
		}
		var h hook
		if err := hooks.Decode(&h); err != nil {
			return err
		}
		if slices.ContainsFunc(h.Events[:], runsAgain) && removesMembers(h.Manifest) {
			s.found = h.Name
		}
	}
	return nil
}

type hook struct {
	Name     string `json:"name"`
	Manifest string `json:"manifest"`
	// Events is an array, so that decoding drops any further ones. Helm has nine.
	Events [32]string `json:"events"`
}

func runsAgain(event string) bool { return event != "" && !strings.HasSuffix(event, "-install") }

// removesMembers reports whether a hook's manifest runs Bitnami's script, or has the words "member remove" in a command
// or a list of arguments. A regular expression would take seconds for the largest manifest.
func removesMembers(manifest string) bool {
	for at := 0; ; {
		i := strings.Index(manifest[at:], "member")
		if i < 0 {
			return strings.Contains(manifest, "etcd/preupgrade.sh")
		}
		start := at + i
		at = start + len("member")
		next := strings.TrimLeft(manifest[at:], " \t\n\f\r\"',-")
		isWord := !isWordByte(manifest, start-1) && !isWordByte(manifest, at)
		if isWord && strings.HasPrefix(next, "remove") && !isWordByte(next, len("remove")) {
			return true
		}
	}
}

func isWordByte(text string, at int) bool {
	const wordBytes = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
	return at >= 0 && at < len(text) && strings.IndexByte(wordBytes, text[at]) >= 0
}
