package driver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"filippo.io/age"
	"golang.org/x/text/encoding/unicode"

	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// identityFile is what age-keygen prints.
func identityFile(t *testing.T, identities ...fmt.Stringer) string {
	t.Helper()
	content := "# created: 2026-01-31T12:00:00Z\r\n"
	for _, i := range identities {
		content += i.String() + " \r\n"
	}
	path := filepath.Join(t.TempDir(), "identity")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func identities(t *testing.T) (classic *age.X25519Identity, hybrid *age.HybridIdentity) {
	t.Helper()
	classic, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	if hybrid, err = age.GenerateHybridIdentity(); err != nil {
		t.Fatal(err)
	}
	return classic, hybrid
}

func readAll(ctx context.Context, storage store.Store, name string) (string, error) {
	object, err := storage.Open(ctx, name)
	if err != nil {
		return "", err
	}
	content, err := io.ReadAll(object)
	return string(content), errors.Join(err, object.Close())
}

func TestEncrypt_ReadableWithEachIdentity(t *testing.T) {
	t.Parallel()
	classic, hybrid := identities(t)
	plain := openBucket(t, storetest.NewS3(t, storetest.Habits{}))
	both := identityFile(t, classic, hybrid)
	for name, path := range map[string]string{
		"classic": identityFile(t, classic), "hybrid": identityFile(t, hybrid), "both": both,
	} {
		storage, err := Encrypt(plain, path)
		if err != nil {
			t.Fatal(err)
		}
		object := "log/" + name + ".log.zst"
		write(t, storage, object, "the secret of a tenant")
		for _, identity := range []string{path, both} {
			reader, err := Encrypt(plain, identity)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := readAll(t.Context(), reader, object); got != "the secret of a tenant" || err != nil {
				t.Errorf("%s: it has %q, %v", name, got, err)
			}
		}
		if got, err := readAll(t.Context(), plain, object); strings.Contains(got, "secret") || err != nil {
			t.Errorf("%s: the store has %q, %v", name, got, err)
		}
	}
}

func TestEncrypt_ReadErrors(t *testing.T) {
	t.Parallel()
	classic, hybrid := identities(t)
	s := storetest.NewS3(t, storetest.Habits{})
	plain := openBucket(t, s)
	storage, err := Encrypt(plain, identityFile(t, classic))
	if err != nil {
		t.Fatal(err)
	}
	other, err := Encrypt(plain, identityFile(t, hybrid))
	if err != nil {
		t.Fatal(err)
	}
	write(t, storage, "right.zst", strings.Repeat("x", 100_000))
	whole := s.Content("right.zst")
	changed := append([]byte{}, whole...)
	changed[80_000] ^= 1
	s.Put("changed.zst", changed)
	s.Put("cut.zst", whole[:70_000])
	s.Put("beginning.zst", whole[:10])
	s.Put("empty.zst", nil)
	s.Put("plain.zst", []byte("\x28\xb5\x2f\xfd as zstd begins"))
	for _, row := range []struct {
		from       store.Store
		name, want string
		unreadable bool
	}{
		{storage, "right.zst", "", false},
		{storage, "plain.zst", "", false},
		{Unencrypted{plain}, "plain.zst", "", false},
		{storage, "changed.zst", "read changed.zst: its content is no longer readable", true},
		{storage, "cut.zst", "read cut.zst: its content is no longer readable", true},
		{storage, "beginning.zst", "read beginning.zst: its content is no longer readable", true},
		{storage, "empty.zst", "read empty.zst: its content is no longer readable", true},
		{other, "right.zst", "right.zst was encrypted for a different identity", false},
		{Unencrypted{plain}, "right.zst", "the archive is encrypted: set encryption.identitySecret", false},
	} {
		_, err := readAll(t.Context(), row.from, row.name)
		reported := (err == nil) == (row.want == "") && strings.Contains(fmt.Sprint(err), row.want)
		if !reported || errors.Is(err, store.ErrUnreadable) != row.unreadable {
			t.Errorf("%s: the error is %v, want %q", row.name, err, row.want)
		}
	}
	for _, end := range []int{20, 80_000} {
		s.Become(storetest.Habits{Breaks: end})
		if _, err := readAll(t.Context(), storage, "right.zst"); err == nil || errors.Is(err, store.ErrUnreadable) {
			t.Errorf("when the connection breaks after %d bytes the error is %v", end, err)
		}
	}
}

func TestEncrypt_ReloadsIdentity(t *testing.T) {
	t.Parallel()
	classic, hybrid := identities(t)
	plain := openBucket(t, storetest.NewS3(t, storetest.Habits{}))
	path := identityFile(t, classic)
	storage, err := Encrypt(plain, path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(hybrid.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	write(t, storage, "log/1.log.zst", "one")
	later, err := Encrypt(plain, identityFile(t, hybrid))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := readAll(t.Context(), later, "log/1.log.zst"); got != "one" || err != nil {
		t.Errorf("with the new identity it has %q, %v", got, err)
	}
	if err := os.WriteFile(path, []byte("no identity"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := storage.Create(t.Context(), "log/2.log.zst", strings.NewReader("two")); err == nil {
		t.Error("without an identity something was written")
	}
}

// The operator derives the same IDs from the Secret.
// The operator compares the IDs of the Secret's keys with those that a backup Pod reports.
func TestIdentity_AsPeopleSaveIt(t *testing.T) {
	t.Parallel()
	key, _ := identities(t)
	other, _ := identities(t)
	bare := key.String() + "\r\n" + other.String() + "\r\n"
	commented := "# created: 2026-01-31T12:00:00Z\r\n" + bare
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(commented)
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"a mark before the key": "\ufeff" + bare, "a mark before a comment": "\ufeff" + commented, "Windows PowerShell": wide,
		"two files joined": "\ufeff" + key.String() + "\n\ufeff" + other.String(),
	} {
		parsed, err := parseIdentities(content)
		if err != nil || fmt.Sprint(parsed) != fmt.Sprint([]age.Identity{key, other}) {
			t.Errorf("%s: got %d identities, or other ones: %v", name, len(parsed), err)
		}
		if got, want := report.KeyIDs(content), report.KeyIDs(bare); !slices.Equal(got, want) {
			t.Errorf("%s: the IDs are %q, want %q", name, got, want)
		}
	}
}

func TestKeysOf_OnlyThoseThatDecrypt(t *testing.T) {
	t.Parallel()
	classic, hybrid := identities(t)
	storage, err := Encrypt(openBucket(t, storetest.NewS3(t, storetest.Habits{})), identityFile(t, classic, hybrid))
	if err != nil {
		t.Fatal(err)
	}
	write(t, storage, "copy.zst", "age does not mix the two types")
	got, err := KeysOf(t.Context(), storage, "copy.zst")
	if want := report.KeyIDs("# a comment\n" + hybrid.String() + " \r\n"); err != nil || !slices.Equal(got, want) {
		t.Errorf("the keys are %v, %v, want %v", got, err, want)
	}
	if got := report.KeyIDs("AGE-SECRET-KEY-1"); !slices.Equal(got, []string{"c47d16d4a4e8600f"}) {
		t.Errorf("the stored format of an ID has changed: %v", got)
	}
}

func TestEncryptTo_FailedSourceGetsNoEnd(t *testing.T) {
	t.Parallel()
	identity, _ := identities(t)
	broken := errors.New("the disk failed")
	source := io.MultiReader(strings.NewReader("a part"), iotest.ErrReader(broken))
	var sent bytes.Buffer
	if err := encryptTo(&sent, source, []age.Identity{identity}); !errors.Is(err, broken) {
		t.Errorf("the error is %v", err)
	}
	content, err := age.Decrypt(&sent, identity)
	if err == nil {
		_, err = io.ReadAll(content)
	}
	if err == nil {
		t.Error("what was sent decrypts as a complete object")
	}
}
