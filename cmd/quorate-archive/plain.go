package main

import (
	"fmt"
	"io"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
)

// describeState describes a state whose objects were just opened. The status and the plugin show that text, so it has
// the warning about plain objects.
func describeState(point archive.Point, opened store.Store) string {
	if driver.FirstPlainObject(opened) == "" {
		return point.String()
	}
	return point.String() + " (warning: some of its objects are not encrypted, although an identity is set)"
}

// warnOfPlainObjects does not refuse them, because an archive may have begun without encryption.
func warnOfPlainObjects(log io.Writer, opened store.Store) {
	if name := driver.FirstPlainObject(opened); name != "" {
		fmt.Fprintf(log, "warning: an identity is set, but objects such as %s are not encrypted. Unless the archive began "+
			"without encryption, someone else may have written them: check the restored data\n", name)
	}
}
