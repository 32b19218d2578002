package undo

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive/query"
)

// A history has one word for each revision from 2 on: + creates, ~ updates, - deletes, and @ creates with a lease.
func TestTable_Suggestions(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ history, want string }{
		"a loop, and later writes":           {"-/s/1 -/s/2 -/s/3 -/s/4 ~/invoice +/s/2 -/t/1", "2-5"},
		"a loop over a tree":                 {"-/a/1 -/a/2 -/a/3 -/b/1 -/c/1", "2-6"},
		"a loop between other writes":        {"-/s/1 ~/n -/s/2 ~/n ~/n -/s/3 ~/n", "2-7 only deletions"},
		"another deletion during the loop":   {"-/s/1 -/s/2 ~/n -/t/1 -/s/3 -/s/4", "2-3,6-7 only deletions"},
		"a later deletion in its directory":  {"-/s/1 -/s/2 -/s/3 ~/n ~/n ~/n -/s/9", "2-4"},
		"a prefix, and then one other key":   {"-/s/1,/s/2,/s/3 -/t/1", "2"},
		"an overwrite after an old deletion": {"-/old +/a ~/a", "4"},
		"a bad deploy":                       {"~/a ~/b ~/c ~/d ~/e", "2-6"},
		"two overwrites at unknown times":    {"~/a ~/b", ""},
		"a burst of writes during the loop":  {"-/s/1 -/s/2 -/s/3 ~/n ~/n ~/n ~/n -/s/4 -/s/5 -/s/6", "2-4,9-11"},
		"a counter":                          {"~/n ~/n ~/n ~/n ~/n", ""},
		"a queue":                            {"+/q/1 -/q/1 +/q/2 -/q/2 +/q/3 -/q/3 +/q/4 -/q/4", ""},
		"expired leases":                     {"@/l/1,/l/2,/l/3 -/l/1,/l/2,/l/3", ""},
		"only new keys":                      {"+/a +/b", ""},
		"a namespace":                        {"-/registry/secrets/shop/a -/registry/namespaces/shop -/registry/configmaps/x/a", "namespaces/shop"},
		"a Deployment":                       {"-/registry/deployments/x/a -/registry/replicasets/x/a-1 -/registry/pods/x/a-1-1", "deployments/x/a"},
		"anything else of a kube-apiserver":  {"-/registry/pods/x/a -/registry/pods/x/b -/registry/pods/x/c ~/registry/secrets/x/a", ""},
	} {
		table := &Table{Out: io.Discard, History: &History{}}
		for i, word := range strings.Fields(c.history) {
			change := query.Change{Revision: int64(i + firstRevision)}
			for key := range strings.SplitSeq(word[1:], ",") {
				w := map[byte]query.Key{'+': {Version: 1}, '~': {Version: 2}, '@': {Version: 1, Lease: 7}}[word[0]]
				w.Key = []byte(key)
				change.Add(w)
			}
			if err := table.Add(Entry{Change: change}); err != nil {
				t.Fatal(err)
			}
		}
		got := ""
		suggestions, _ := table.Suggestions()
		for _, s := range suggestions {
			if got += s.Revert.String(); s.Object != nil {
				got += s.Object.String()
			}
			if s.OnlyDeletions {
				got += " only deletions"
			}
			if err := s.Validate(); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		if got != c.want {
			t.Errorf("%s: suggests %q, want %q", name, got, c.want)
		}
	}
}

func TestParseRevisions(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"40": "40", "63, 40-59,60,41-42": "40-60,63", "": "", "1": "", "9-8": "", "40..59": "", "40-": "", "-4": "",
	} {
		if got, err := ParseRevisions(text); fmt.Sprint(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %s and %v, want %q", text, got, err, want)
		}
	}
}

func TestHistory_AsksBeforeACostlyRead(t *testing.T) {
	t.Parallel()
	declined := errors.New("declined")
	h := &History{
		cluster: &Cluster{Confirm: func(string) error { return declined }}, current: 200_000,
		parts: []part{{query.Span{First: 2, Last: 200_000}, fromEtcd}},
	}
	if !errors.Is(h.Read(t.Context(), nil), declined) || !errors.Is(h.readWrites(t.Context(), nil, nil), declined) {
		t.Error("it reads without asking")
	}
	if h.EndAt(5000); h.confirmCost() != nil {
		t.Error("it asks although --until keeps the read short")
	}
}
