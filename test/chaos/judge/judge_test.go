package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/quorate/quorate/test/chaos/history"
)

// saved loads the history of a real scenario. "quorate-chaos sample" and "quorate-chaos mutants" record them.
func saved(t *testing.T, name string) *history.History {
	t.Helper()
	h, err := history.Load("../testdata/" + name + ".json.gz")
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func requireFindings(t *testing.T, h *history.History, kinds ...Kind) {
	t.Helper()
	v := Judge(h)
	if len(kinds) == 0 && len(v.Findings) > 0 || slices.ContainsFunc(kinds, func(k Kind) bool { return !v.Has(k) }) {
		t.Errorf("want the findings %v, got %v", kinds, v.FirstOfEachKind())
	}
}

func TestJudge_CorrectHistoryPasses(t *testing.T) {
	h := saved(t, "sample")
	v := Judge(h)
	if len(v.Findings) > 0 || v.Unanswered == 0 || len(v.Restores) != 1 {
		t.Fatalf("findings %v, %d unanswered writes, restores %v", v.FirstOfEachKind(), v.Unanswered, v.Restores)
	}
	requireFindings(t, h) // the judge has not changed it
	for at := time.Duration(0); at < h.Length; at += 3 * time.Second {
		if m, calls := v.Excerpt(at); len(calls) == 0 || !porcupine.CheckOperations(m, calls) {
			t.Errorf("the excerpt at %s, of %d calls, is empty or shows an error", at, len(calls))
		}
	}
}

func TestJudge_CatchesMutants(t *testing.T) {
	t.Run("members came back empty under their old IDs", func(t *testing.T) {
		h := saved(t, "mutant-no-seal")
		before := h.Looks[slices.IndexFunc(h.Looks, history.Look.Whole)]
		if !slices.EqualFunc(before.Members, h.Looks[len(h.Looks)-1].Serving(), func(a, b history.Member) bool { return a.ID == b.ID }) {
			t.Fatal("the members of this history do not serve under their old IDs")
		}
		requireFindings(t, h, Lost, Backwards, Invalid)
	})
	t.Run("etcd did not sync", func(t *testing.T) { requireFindings(t, saved(t, "mutant-no-fsync"), Lost, Invalid) })
	t.Run("a needed voter was restarted", func(t *testing.T) { requireFindings(t, saved(t, "mutant-no-quorum-check"), Quorum) })
}

// put is the index of an acknowledged put.
func put(c *history.Chapter) int {
	return slices.IndexFunc(c.Calls, func(c history.Call) bool {
		txn := c.Request.Txn
		return c.Acknowledged() && len(txn.Conditions) == 0 && txn.OperationsOnSuccess[0].Type == model.PutOperation
	})
}

// readAgain appends a copy of a chapter's first read, with its original response.
func readAgain(c *history.Chapter, client int) {
	read := c.Calls[0]
	read.Client, read.From, read.To = client, c.To+1, c.To+2
	c.Calls = append(c.Calls, read)
}

func TestJudge_CatchesFalsifiedChapters(t *testing.T) {
	for name, tc := range map[string]struct {
		corrupt func(*history.Chapter)
		want    []Kind
	}{
		"an answer that got lost is harmless": {func(c *history.Chapter) {
			call := &c.Calls[put(c)]
			call.Answer, call.Stream = model.MaybeEtcdResponse{Error: "timeout"}, 1000
		}, nil},
		"a write is removed from the calls": {func(c *history.Chapter) {
			c.Calls = slices.Delete(c.Calls, put(c), put(c)+1)
		}, []Kind{Nobody, Invalid}},
		"the cluster forgot its last writes": {func(c *history.Chapter) {
			for i, m := range c.Memories {
				c.Memories[i].Events = m.Events[:len(m.Events)-10]
			}
			c.Watches = nil
		}, []Kind{Lost}},
		"the cluster forgot writes in the middle": {func(c *history.Chapter) {
			for i, m := range c.Memories {
				c.Memories[i].Events = slices.Delete(m.Events, 10, 14)
			}
		}, []Kind{Lost}},
		"two writes got one revision":        {func(c *history.Chapter) { c.Calls = append(c.Calls, c.Calls[put(c)]) }, []Kind{Lost}},
		"a read is stale":                    {func(c *history.Chapter) { readAgain(c, 99) }, []Kind{Stale, Invalid}},
		"a client sees the revision go back": {func(c *history.Chapter) { readAgain(c, 3) }, []Kind{Backwards, Invalid}},
		"a watch dropped an event": {func(c *history.Chapter) {
			c.Watches[0].Responses = slices.Delete(c.Watches[0].Responses, 5, 6)
		}, []Kind{Invalid}},
		"a member has another value": {func(c *history.Chapter) { c.Memories[1].Events[5].Value.Value = "other" }, []Kind{Different}},
		"a member has another hash":  {func(c *history.Chapter) { c.Memories[2].Hash++ }, []Kind{Different}},
		"no member was asked":        {func(c *history.Chapter) { c.Memories = nil }, []Kind{Unfinished}},
	} {
		for i, when := range []string{" before the restore", " after the restore"} {
			t.Run(name+when, func(t *testing.T) {
				h := saved(t, "sample")
				tc.corrupt(&h.Chapters[i])
				requireFindings(t, h, tc.want...)
			})
		}
	}
}

func TestJudge_CatchesFalsifiedRestores(t *testing.T) {
	for name, tc := range map[string]struct {
		corrupt func(*history.Restore)
		want    Kind
	}{
		"it lost more than the interval": {func(r *history.Restore) { r.Disaster += 3 * r.Interval }, BadRestore},
		"it lost everything":             {func(r *history.Restore) { r.Keys = nil }, BadRestore},
		"it changed a value":             {func(r *history.Restore) { r.Keys[0].Value.Value = "other" }, BadRestore},
		"it uses revisions again":        {func(r *history.Restore) { r.Revision = 5 }, Backwards},
	} {
		t.Run(name, func(t *testing.T) {
			h := saved(t, "sample")
			tc.corrupt(h.Chapters[1].Restore)
			requireFindings(t, h, tc.want)
		})
	}
}

func TestJudge_EmptyHistoryIsUnfinished(t *testing.T) {
	requireFindings(t, &history.History{}, Unfinished)
}
