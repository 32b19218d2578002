package main

import (
	"context"
	"encoding/json"
	"os"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/query"
)

// read answers a request of kubectl quorate history or undo. The plugin runs it with exec, and never as a container's
// command, whose output would put values in the Pod's log.
func read(ctx context.Context, fs *commandLine) error {
	var q query.Request
	fs.Func("query", "the request, as JSON", func(s string) error { return json.Unmarshal([]byte(s), &q) })
	work := fs.String("work", os.TempDir(), "working directory with space for a copy of the database")
	wait := fs.Bool("wait", false, "do nothing until terminated, to keep a Pod running")
	at, err := fs.parse()
	if err != nil {
		return err
	}
	if *wait {
		<-ctx.Done()
		return nil
	}
	storage, err := at.Open()
	if err != nil {
		return err
	}
	return archive.Answer(ctx, storage, q, *work, os.Stdout)
}
