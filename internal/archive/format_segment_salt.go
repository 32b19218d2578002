package archive

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
)

// The times frame is followed by a skippable zstd frame with random bytes. A segment's name has a checksum of its
// unencrypted content, which may be a single write. Without the salt, anyone who can list an encrypted archive could
// test guesses for that value. Segments before format 13 have none.
const (
	saltMagic = 0x184D2A52
	saltBytes = 16
)

func saltHead() []byte {
	return binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, saltMagic), saltBytes)
}

func newSaltFrame() []byte {
	frame := append(saltHead(), make([]byte, saltBytes)...)
	_, _ = rand.Read(frame[frameHead:]) // it never fails
	return frame
}

// saltFrameOf returns nil if the segment has none.
func saltFrameOf(content []byte) []byte {
	if len(content) < frameHead || binary.LittleEndian.Uint32(content) != timesMagic {
		return nil
	}
	rest := content[min(uint64(len(content)), frameHead+uint64(binary.LittleEndian.Uint32(content[4:]))):]
	if len(rest) < frameHead+saltBytes || !bytes.HasPrefix(rest, saltHead()) {
		return nil
	}
	return bytes.Clone(rest[:frameHead+saltBytes])
}
