package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/quorate/quorate/internal/archive/store"
)

// checkField is the last field of a description, and holds the checksum of the others. Descriptions of format 2
// lack it.
const checkField = `,"check":"`

// maxDescription limits how many bytes of a description are read. Real descriptions are much smaller.
const maxDescription = 1 << 20

func writeJSON(ctx context.Context, storage store.Store, name string, value any) error {
	b, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	end := checkField + sumOf(b) + "\"}\n"
	return storage.Create(ctx, name, bytes.NewReader(append(b[:len(b)-1], end...)))
}

// readJSON reads a description. The error is Damaged if it is missing or modified.
func readJSON(ctx context.Context, storage store.Store, name string, into any) error {
	object, err := storage.Open(ctx, name)
	if err != nil {
		return classifyDamage(name, err)
	}
	content, err := io.ReadAll(io.LimitReader(object, maxDescription))
	if err = errors.Join(err, object.Close()); err != nil {
		return classifyDamage(name, fmt.Errorf("read %s: %w", name, err))
	}
	content = bytes.TrimSpace(content)
	if i := bytes.LastIndex(content, []byte(checkField)); i >= 0 {
		written := append(bytes.Clone(content[:i]), '}')
		if end := checkField + sumOf(written) + `"}`; string(content[i:]) != end {
			return &Damaged{Object: name, Err: store.ErrUnreadable}
		}
	}
	if err := json.Unmarshal(content, into); err != nil {
		return &Damaged{Object: name, Err: fmt.Errorf("%w: %w", store.ErrUnreadable, err)}
	}
	return nil
}
