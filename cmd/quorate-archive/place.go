package main

import (
	"encoding/json"
	"flag"
	"strings"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
)

// place is the location of an archive, which every command requires.
type place struct{ driver.Place }

func (p *place) flags(fs *flag.FlagSet) {
	fs.Func("destination", "spec.destination of the EtcdArchive, as JSON", func(s string) error {
		d := json.NewDecoder(strings.NewReader(s))
		d.DisallowUnknownFields()
		return d.Decode(&p.Destination)
	})
	fs.StringVar(&p.Folder, "folder", "", "folder of the archive below the prefix: NAMESPACE/NAME of its EtcdArchive")
	fs.StringVar(&p.Identity, "identity", "", "file with the age identity of an encrypted archive. Keys that only "+
		"decrypt can be in FILE.retired")
	fs.StringVar(&p.Credentials, "credentials", "", "directory with the keys of credentialsSecret, one per file "+
		"(default: read them from environment variables)")
}
