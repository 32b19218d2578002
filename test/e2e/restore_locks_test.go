//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// An undo and then a rollback go back to before a switchover, while rows are offered to both servers.
func TestRestore_PatroniKeepsOnePrimaryAfterSwitchover(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, gateway, permits(w.namespace)))
	w.createUser("patroni", c)
	c.ready()
	w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	w.archive("demo", w.archiveVolume(), nil)
	p := c.patroni(3)
	p.outlastOutages()
	_, err := p.sql("CREATE TABLE numbers (n int)")
	w.must(err)
	w.eventually("waiting until the replica streams", settle, func(context.Context) string {
		_, err := p.sqlOn(1, "SELECT n FROM numbers")
		return errorText(err)
	})
	before, err := w.holderOf("demo-client-tls", c).etcd().Get(w.ctx, "/service/demo/leader")
	w.must(err)
	p.switchOver()
	w.archived("demo")
	finish := p.offerRows()
	defer finish()

	owner, target := shell{w, w.Kubeconfig()}, fmt.Sprintf(" --revision %d --yes -n %s", before.Header.Revision, w.namespace)
	owner.run("kubectl quorate undo demo /service/demo/leader"+target, "a live lease holds", "nothing to write")
	rollback := "kubectl quorate restore demo --archive demo --in-place" + target
	owner.run("! "+rollback, "another holder", "/service/demo/leader", "nothing was changed")
	owner.run(rollback+" --leased-keys drop", "serving the restored data")
	restored := time.Now()
	time.Sleep(30 * time.Second) // six iterations of Patroni's loop
	rows := finish()
	if len(rows) == 0 || rows[len(rows)-1].at.Before(restored) {
		t.Fatal("no row was written after the restore")
	}
	var pause time.Duration
	for i, row := range rows {
		if pause = max(pause, row.at.Sub(rows[max(0, i-1)].at)); row.server != 1 {
			w.broken("the former primary has committed row %d", row.n)
		}
	}
	p.awaitRole(1, "master")
	p.awaitRole(0, "replica")
	kept, err := p.sqlOn(1, "SELECT n FROM numbers")
	w.must(err)
	for _, row := range rows {
		if !slices.Contains(strings.Fields(kept), fmt.Sprint(row.n)) {
			w.broken("row %d, which PostgreSQL %d has committed, is lost", row.n, row.server)
		}
	}
	t.Logf("%d rows were committed; the longest pause was %s", len(rows), pause)
}

// outlastOutages keeps the primary from demoting itself while etcd is down, which would hide a second one.
func (p *patroni) outlastOutages() {
	p.t.Helper()
	status, body, err := framework.PlainHTTP(p.ctx, http.MethodPatch, fmt.Sprintf("http://%s:%d/config", p.address, p.restPort),
		strings.NewReader(`{"ttl": 150, "loop_wait": 5, "retry_timeout": 60}`))
	if status != http.StatusOK {
		p.t.Fatal(status, body, err)
	}
	p.awaitIteration()
	p.awaitIteration() // both have read the settings, and taken new leases
}

func (p *patroni) switchOver() {
	p.t.Helper()
	p.eventually("switching over", settle, func(ctx context.Context) string {
		status, body, err := framework.PlainHTTP(ctx, http.MethodPost, fmt.Sprintf("http://%s:%d/switchover", p.address, p.restPort),
			strings.NewReader(`{"leader": "postgres-0", "candidate": "postgres-1"}`))
		if s, _ := p.state(ctx, 1); s.Role != "master" { // an error leaves the role empty
			return fmt.Sprint(status, body, err)
		}
		return ""
	})
	p.awaitRole(0, "replica")
}

// committedRow is a row that a server has acknowledged.
type committedRow struct {
	n, server int
	at        time.Time
}

// offerRows tries to insert into both servers in turn, until the result is called.
func (p *patroni) offerRows() (finish func() []committedRow) {
	ctx, stop := context.WithCancel(p.ctx)
	var rows []committedRow
	var writer sync.WaitGroup
	writer.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			if _, err := p.sqlOn(n%2, fmt.Sprintf("INSERT INTO numbers VALUES (%d)", n)); err == nil {
				rows = append(rows, committedRow{n: n, server: n % 2, at: time.Now()})
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	return func() []committedRow {
		stop()
		writer.Wait()
		return rows
	}
}
