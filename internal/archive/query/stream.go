package query

import (
	"bufio"
	"encoding/gob"
	"fmt"
	"io"
	"sync"
)

const bufferBytes = 256 << 10

// Message is a part of an answer. One field is set.
type Message struct {
	Progress *Progress
	Log      *Log
	Found    *Found
	Key      *Key
	Change   *Change
	End      bool
}

// Writer sends an answer. It is safe for concurrent use.
type Writer struct {
	mu      sync.Mutex
	buffer  *bufio.Writer
	encoder *gob.Encoder
}

// NewWriter begins an answer. A message with End completes it.
func NewWriter(out io.Writer) *Writer {
	buffer := bufio.NewWriterSize(out, bufferBytes)
	return &Writer{buffer: buffer, encoder: gob.NewEncoder(buffer)}
}

// Send writes a message. Progress and the end are not buffered.
func (w *Writer) Send(m Message) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	err := w.encoder.Encode(m)
	if err == nil && (m.End || m.Progress != nil) {
		err = w.buffer.Flush()
	}
	if err != nil {
		return fmt.Errorf("send the answer: %w", err)
	}
	return nil
}

// Read passes on each message of an answer.
// Invariant: an answer without its end is an error. Otherwise, keys after the cut would seem not to have existed.
func Read(in io.Reader, each func(Message) error) error {
	decoder := gob.NewDecoder(bufio.NewReaderSize(in, bufferBytes))
	for {
		var m Message
		if err := decoder.Decode(&m); err != nil {
			return fmt.Errorf("the archive's answer is incomplete: %w", err)
		}
		if m.End {
			return nil
		}
		if err := each(m); err != nil {
			return err
		}
	}
}
