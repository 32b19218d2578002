// Package page renders a view as HTML. It is pure: the caller reads the clusters and serves the result.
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

// Place identifies a page: one cluster, or all clusters if Name is empty.
type Place struct{ Namespace, Name string }

// Page is a Place and the data to show on it.
type Page struct {
	Place

	// Context names the Kubernetes cluster, as in the kubeconfig.
	Context string
	// Flags make a pasted command reach that Kubernetes cluster, whatever the current context is by then.
	Flags string
	// Overview is what was read last. It is empty when nothing could ever be read.
	Overview view.Overview
	// History is the load of the cluster while the page has been open, the latest last.
	History []Sample
	// Problem is the error from the last refresh, if it failed.
	Problem string
}

// Document is the whole page.
func (p Page) Document() ([]byte, error) { return p.render("document") }

// Main is the part of the document that changes.
func (p Page) Main() ([]byte, error) { return p.render("main") }

func (p Page) render(name string) ([]byte, error) {
	var b bytes.Buffer
	if err := templates.ExecuteTemplate(&b, name, p); err != nil {
		return nil, fmt.Errorf("render the page: %w", err)
	}
	return b.Bytes(), nil
}

// Root is the relative path to the list of all clusters.
func (p Page) Root() string {
	if p.Name != "" {
		return "../"
	}
	return "./"
}

// Events is the URL of the page's server-sent events.
func (p Page) Events() string {
	if p.Name == "" {
		return p.Root() + "events"
	}
	return p.Root() + "events?" + url.Values{"namespace": {p.Namespace}, "name": {p.Name}}.Encode()
}

// Read reports whether any data has been loaded.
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
