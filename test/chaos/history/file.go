package history

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
)

// Save writes the history as compressed JSON.
func (h *History) Save(path string) error {
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("save the history: %w", err)
	}
	packed := gzip.NewWriter(file)
	return errors.Join(json.NewEncoder(packed).Encode(h), packed.Close(), file.Close())
}

// Load reads what Save wrote.
func Load(path string) (*History, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("load a history: %w", err)
	}
	defer func() { _ = file.Close() }()
	h := &History{}
	packed, err := gzip.NewReader(file)
	if err == nil {
		err = json.NewDecoder(packed).Decode(h)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is no history: %w", path, err)
	}
	return h, nil
}
