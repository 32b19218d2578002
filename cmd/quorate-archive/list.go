package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/clock"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/plugin/view"
)

// list prints what can be restored, and how.
func list(ctx context.Context, fs *commandLine) error {
	format := fs.String("o", "text", "output format: text or json")
	var target archive.Target
	target.Flags(fs.FlagSet)
	checks := fs.Bool("check", false, "only print, as JSON, whether the state that the other flags select can be restored")
	at, err := fs.parse()
	if err != nil {
		return err
	}
	if *checks {
		return at.check(ctx, target)
	}
	if *format != "text" && *format != "json" {
		return fmt.Errorf("-o %s is not supported: use text or json", *format)
	}
	found, err := at.contents(ctx)
	_, empty := errors.AsType[nothingStored](err)
	if empty && at.Folder != "" && *format == "text" {
		fmt.Println(err) // scripts look at places where nothing was stored yet
		return nil
	}
	if err != nil {
		return err
	}
	if *format == "json" {
		return json.NewEncoder(os.Stdout).Encode(found)
	}
	fmt.Print(view.Contents(found, at.Folder, clock.Now(ctx)))
	for _, c := range found.Choices() {
		fmt.Printf("%sTo write it to a snapshot file:\n\n  %s\n", view.Choice(c, clock.Now(ctx)), at.restoreCommand(c))
	}
	if found.NeedsKey() {
		return errors.New("the archive cannot be decrypted: pass a file that has its key with --identity FILE")
	}
	return nil
}

func (p place) contents(ctx context.Context) (contents.Archive, error) {
	if p.Folder == "" {
		return contents.Archive{}, p.elsewhere(ctx)
	}
	storage, err := p.Open()
	if err != nil {
		return contents.Archive{}, err
	}
	found, err := archive.Contents(ctx, storage)
	if err == nil && len(found.Lineages) == 0 {
		err = p.elsewhere(ctx)
	}
	return found, err
}

// nothingStored reports that a location has no archive, and where one exists.
type nothingStored string

func (n nothingStored) Error() string { return string(n) }

// elsewhere lists the archives in the store when the folder contains none.
func (p place) elsewhere(ctx context.Context) error {
	asked := p.Folder
	p.Folder = ""
	storage, err := p.OpenFiles()
	if err != nil {
		return err
	}
	const undelete = ". If it was deleted from a bucket with versioning, see kubectl quorate explain undelete"
	folders, err := archive.Folders(ctx, storage)
	if asked != "" && errors.Is(err, store.ErrRefused) { // the credentials may end at the namespace's folder
		return nothingStored("there is no archive in the folder " + asked + undelete)
	}
	if err != nil {
		return err
	}
	for i, folder := range folders {
		if prefix := path.Dir(path.Dir(folder)); prefix != "." {
			folders[i] = strings.TrimPrefix(folder, prefix+"/") + " below the prefix " + prefix
		}
	}
	there := "The store has " + strings.Join(folders, ", ")
	switch {
	case len(folders) == 0:
		return nothingStored("there is no archive below this prefix of the store: check bucket and prefix" + undelete)
	case asked == "":
		return nothingStored("--folder is missing. " + there)
	default:
		return nothingStored(fmt.Sprintf("there is no archive in the folder %s. %s", asked, there) + undelete)
	}
}

// restoreCommand restores a choice without Kubernetes.
func (p place) restoreCommand(c contents.Choice) string {
	destination, err := json.Marshal(p.Destination)
	if err != nil {
		panic(err) // it came as JSON
	}
	command := fmt.Sprintf("quorate-archive restore --destination=%s --folder=%s",
		"'"+strings.ReplaceAll(string(destination), "'", `'\''`)+"'", p.Folder)
	if p.Identity != "" {
		command += " --identity=" + p.Identity
	}
	if c.Lineage != "" {
		command += " --lineage=" + c.Lineage
	}
	if c.Revision > 0 {
		command += fmt.Sprint(" --revision=", c.Revision)
	}
	return command
}
