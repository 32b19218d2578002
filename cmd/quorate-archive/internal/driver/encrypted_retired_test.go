package driver

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
)

func TestEncrypt_RetiredKeyOnlyDecrypts(t *testing.T) {
	t.Parallel()
	classic, hybrid := identities(t)
	current, _ := identities(t)
	escrow, _ := identities(t)
	for name, tt := range map[string]struct {
		retired fmt.Stringer
		active  []fmt.Stringer
	}{
		"moved":           {classic, []fmt.Stringer{current, escrow}},
		"in both entries": {classic, []fmt.Stringer{classic, current, escrow}},
		"post-quantum":    {hybrid, []fmt.Stringer{hybrid, current, escrow}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			directory, err := store.NewDirectory(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			with := func(path string) store.Store {
				storage, err := Encrypt(directory, path)
				if err != nil {
					t.Fatal(err)
				}
				return storage
			}
			former, path := with(identityFile(t, tt.retired)), identityFile(t, tt.active...)
			storage := with(path)
			write(t, former, "old.zst", "old")
			if err := os.Rename(identityFile(t, tt.retired), path+".retired"); err != nil {
				t.Fatal(err)
			}
			write(t, storage, "new.zst", "new")
			if got, err := readAll(t.Context(), storage, "old.zst"); got != "old" {
				t.Errorf("the earlier object has %q: %v", got, err)
			}
			if _, err := readAll(t.Context(), former, "new.zst"); !errors.Is(err, archive.ErrNoKey) {
				t.Errorf("the retired key gets %v for a new object", err)
			}
			for _, key := range []fmt.Stringer{current, escrow} {
				if got, err := readAll(t.Context(), with(identityFile(t, key)), "new.zst"); got != "new" {
					t.Errorf("an active key reads %q: %v", got, err)
				}
			}
		})
	}
}

func TestEncrypt_ContentOfRetiredFile(t *testing.T) {
	t.Parallel()
	key, _ := identities(t)
	for content, valid := range map[string]bool{"": true, "# none\n": true, key.String(): false, key.Recipient().String(): false} {
		path := identityFile(t, key)
		if err := os.WriteFile(path+".retired", []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Encrypt(nil, path); (err == nil) != valid || (err != nil && !errors.Is(err, archive.ErrInvalidKey)) {
			t.Errorf("%.20q: the error is %v", content, err)
		}
	}
}
