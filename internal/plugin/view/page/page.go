// Package page makes HTML of a view. It is pure: whoever serves it reads the clusters and knows the network.
package page

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"net/url"

	"github.com/quorate/quorate/internal/plugin/view"
)

//go:embed *.html
var files embed.FS

// Style and Script are what the document refers to, as style.css and live.js.
var (
	//go:embed style.css
	Style []byte
	//go:embed live.js
	Script []byte
)

var templates = template.Must(template.ParseFS(files, "*.html"))

// Place is what a page shows: one cluster, or all when it has no name.
type Place struct{ Namespace, Name string }

// Page is a place with what is known of it.
type Page struct {
	Place

	// Context names the Kubernetes cluster, as in the kubeconfig.
	Context string
	// Overview is what was read last. It is empty when nothing could ever be read.
	Overview view.Overview
	// Trouble tells why the overview could not be read anew.
	Trouble string
}

// Document is the whole page.
func (p Page) Document() ([]byte, error) { return p.render("document") }

// Main is the part of the document that changes.
func (p Page) Main() ([]byte, error) { return p.render("main") }

func (p Page) render(name string) ([]byte, error) {
	var b bytes.Buffer
	if err := templates.ExecuteTemplate(&b, name, p); err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return b.Bytes(), nil
}

// Root is the way from the page to that of all clusters, so that all links are relative.
func (p Page) Root() string {
	if p.Name != "" {
		return "../"
	}
	return "./"
}

// Events is where the page hears of changes.
func (p Page) Events() string {
	if p.Name == "" {
		return p.Root() + "events"
	}
	return p.Root() + "events?" + url.Values{"namespace": {p.Namespace}, "name": {p.Name}}.Encode()
}

// Read reports whether anything is known.
func (p Page) Read() bool { return !p.Overview.Time.IsZero() }

// Cluster is the one that the page shows; nil when there is none.
func (p Page) Cluster() *view.Cluster {
	for i, c := range p.Overview.Clusters {
		if p.Name != "" && c.Name == p.Name && c.Namespace == p.Namespace {
			return &p.Overview.Clusters[i]
		}
	}
	return nil
}
