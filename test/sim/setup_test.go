package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// The actions that the generator performs by name.
const (
	useTLS        = "the cluster will use TLS"
	cacheDNS      = "DNS caches addresses"
	missPublish   = "new members miss their publish entry"
	addNodes      = "two more nodes join"
	installPool   = "the nodes are in zones"
	deleteForRoom = "the user will delete data instead of growing volumes"
	createEmpty   = "the user creates a cluster"
	createRestore = "the user creates a cluster from a backup"
	createIfEmpty = "the user creates a cluster from a manifest with ifEmpty"
	createAdopt   = "the user creates a cluster that takes over a running etcd"
	addTenants    = "teams start to use the cluster"
)

// setupActions begin a schedule. They have no weight, because setUp chooses them.
func setupActions(w *world) []action {
	replicas := func(r *draws) int32 {
		w.firstVersion = pick(r, "version", []string{"", "", "3.5.35", "3.7.3"}) // empty for the default
		return size(r)
	}
	return []action{
		{useTLS, 0, noCluster, func(r *draws) { drawTLS(r, w) }},
		{cacheDNS, 0, noCluster, func(r *draws) {
			w.cacheAddresses(pick(r, "TTL", []time.Duration{5 * time.Second, 30 * time.Second, time.Minute}))
		}},
		{missPublish, 0, noCluster, func(*draws) {
			w.log("new members serve late")
			w.etcd.PublishTicks = 7
		}},
		{addNodes, 0, noCluster, func(*draws) {
			w.joinNode()
			w.joinNode()
		}},
		{installPool, 0, noCluster, func(r *draws) { drawPool(r, w) }},
		{deleteForRoom, 0, noCluster, func(*draws) {
			w.log("the user prefers to delete data")
			w.space.frees = true
		}},
		{createEmpty, 0, noCluster, func(r *draws) { create(w, replicas(r), pick(r, "ephemeral", []bool{false, false, true})) }},
		{createRestore, 0, noCluster, func(r *draws) {
			create(w, replicas(r), false)
			w.restores.fromBirth = true
			revision := drawRevision(r)
			if revision == newestRevision { // the others need a second Pod
				w.restores.minor = releases.Minor(defaultVersion)
			}
			if minor, given := r.optional("etcd of the backup"); given {
				w.restores.minor, w.restores.keepsMinor = minor, true
			}
			w.askRestore(revision, noConsent)
			for _, op := range w.operators {
				op.cache.sync() // the creation and this edit model one manifest, so no cache may show only the first
			}
		}},
		{createIfEmpty, 0, noCluster, func(r *draws) { applyManifest(r, w, replicas(r)) }},
		{createAdopt, 0, noCluster, func(r *draws) {
			w.beginTakeover(pick(r, "members of the source", []int{3, 1}), replicas(r))
			w.setMaxPause(pick(r, "maxPause", []time.Duration{90 * time.Second, 30 * time.Second}))
		}},
		{addTenants, 0, withTLS, func(r *draws) {
			w.admitTenants()
			w.setAuthentication(flip(r, "authentication"))
			for _, ns := range tenantNamespaces() {
				w.applyUser(ns, drawRequest(r))
			}
		}},
	}
}

// setUp prepares the world for the themes, creates the cluster, and mostly lets it form.
func (g *generator) setUp() {
	for _, t := range g.themes {
		if t.setup != "" {
			g.do(t.setup)
		}
	}
	switch {
	case g.has("tls-change"):
	case g.has("tenants"):
		g.do(useTLS + ": grace=0s; kubelet lag=0") // applications reload at once
	case g.has("certificates"), g.oneIn(4): // TLS makes a schedule several times slower
		g.do(useTLS)
	}
	if g.has("space") && g.oneIn(2) {
		g.do(deleteForRoom)
	}
	g.do(g.creation())
	if g.has("tenants") {
		g.do(addTenants)
	}
	switch {
	case g.has("takeover"):
	case slices.ContainsFunc(g.themes, func(t theme) bool { return t.opening != "" || t.pauses != nil }):
		g.letWork([]int{25, 25, 25, 25, 3})
	default:
		g.letWork([]int{0, 12})
	}
}

func (g *generator) creation() string {
	switch {
	case g.has("takeover"):
		return createAdopt
	case g.has("disasters") && !g.has("tenants"):
		return createIfEmpty
	case g.has("restores") && g.oneIn(5):
		return createRestore
	case slices.ContainsFunc(g.themes, func(t theme) bool { return t.durable }):
		return createEmpty + ": ephemeral=false"
	default:
		return createEmpty
	}
}

// letWork lets the operator reconcile one of these numbers of times.
func (g *generator) letWork(times []int) {
	if len(times) == 0 {
		return
	}
	if n := times[g.random.IntN(len(times))]; n > 0 {
		g.do(fmt.Sprintf("%s: times=%d", operatorWorks, n))
	}
}

func size(r *draws) int32 { return pick(r, "replicas", []int32{1, 1, 3, 3, 3, 5}) }

func plainText() *v1alpha1.TLSSpec { return &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)} }
