package storetest

import (
	"io"
	"sync"
	"time"
)

// linkChunk is how much a reader takes before the others get their turn.
const linkChunk = 64 << 10

// Link is a network link whose bandwidth all uploads share. The zero value has no limit.
type Link struct {
	mu             sync.Mutex
	bytesPerSecond int64
	free           time.Time
}

// Limit sets the bandwidth. 0 removes the limit.
func (l *Link) Limit(bytesPerSecond int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.bytesPerSecond = bytesPerSecond
}

// Carry returns a reader that gets its content through the link.
func (l *Link) Carry(content io.Reader) io.Reader { return carried{content, l} }

// reserveBytes returns when the link will have sent that many more bytes.
func (l *Link) reserveBytes(bytes int) time.Time {
	const burst = 20 * time.Millisecond // makes up for sleeps that end late
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.bytesPerSecond == 0 {
		return time.Time{}
	}
	if earliest := time.Now().Add(-burst); l.free.Before(earliest) {
		l.free = earliest
	}
	l.free = l.free.Add(time.Duration(bytes) * time.Second / time.Duration(l.bytesPerSecond))
	return l.free
}

type carried struct {
	content io.Reader
	link    *Link
}

func (c carried) Read(b []byte) (int, error) {
	n, err := c.content.Read(b[:min(len(b), linkChunk)])
	time.Sleep(time.Until(c.link.reserveBytes(n)))
	return n, err
}
