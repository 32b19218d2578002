package undo

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/quorate/quorate/internal/archive/query"
)

// suggested returns the suggestions for a history, which has one word for each revision from 2 on: + creates,
// ~ updates, - deletes, and @ creates with a lease. ! sets deletionTimestamp, ? is Helm's update before an uninstall,
// and # is an encrypted update. If there is a word "...", it is an hour, and the other times are known too.
func suggested(t *testing.T, prefix, history string) string {
	t.Helper()
	writes := map[byte]query.Key{
		'+': {Version: 1}, '~': {Version: 2}, '@': {Version: 1, Lease: 7}, '-': {},
		'!': {Version: 2, Value: protobufOf(t, metav1.ObjectMeta{DeletionTimestamp: new(metav1.Now())})},
		'?': {Version: 2, Value: protobufOf(t, metav1.ObjectMeta{Labels: map[string]string{"status": "uninstalling"}})},
		'#': {Version: 2, Value: []byte("k8s:enc:")},
	}
	table, revision := &Table{Out: io.Discard, History: &History{}}, int64(firstRevision)
	for hour, part := range strings.Split(history, "...") {
		for word := range strings.FieldsSeq(part) {
			change, w := query.Change{Revision: revision}, query.Key{}
			if revision++; part != history {
				change.Time = time.Unix(int64(hour)*3600+revision, 0)
			}
			for key := range strings.SplitSeq(word, ",") {
				if next, found := writes[key[0]]; found {
					w, key = next, key[1:]
				}
				w.Key = []byte(prefix + strings.Replace(key, "HELM", "secrets/a/sh.helm.release.v1.web.v", 1))
				change.Add(w)
			}
			if err := table.Add(Entry{Change: change}); err != nil {
				t.Fatal(err)
			}
		}
	}
	var all []string
	suggestions, _ := table.Suggestions()
	for _, s := range suggestions {
		text := s.Revert.String() + strings.Trim(fmt.Sprint(s.Objects), "[]")
		if s.OnlyDeletions {
			text += " only deletions"
		}
		if s.To.Revision > 0 {
			text += fmt.Sprint(" at ", s.To.Revision)
		}
		if strings.Contains(s.Title, "helm rollback") {
			text += " and a rollback"
		}
		if err := s.Validate(); err != nil {
			t.Errorf("%s: %v", history, err)
		}
		all = append(all, text)
	}
	return strings.Join(all, " or ")
}

// protobufOf encodes an object that is longer than what a history has of a value.
func protobufOf(t *testing.T, m metav1.ObjectMeta) []byte {
	t.Helper()
	m.Annotations = map[string]string{"long": strings.Repeat("a", 5000)}
	var value bytes.Buffer
	if err := protobuf.NewSerializer(nil, nil).Encode(&corev1.Secret{ObjectMeta: m}, &value); err != nil {
		t.Fatal(err)
	}
	return value.Bytes()
}

func TestSuggestions_Keys(t *testing.T) {
	t.Parallel()
	const setup = "+/s/1 +/s/2 +/s/3 +/s/4 +/s/5 +/s/6 " // up to revision 7
	for name, c := range map[string]struct{ history, want string }{
		"a loop, and later writes":           {"-/s/1 -/s/2 -/s/3 -/s/4 ~/invoice +/s/2 -/t/1", "2-5 or 2-5,7 or 2-8"},
		"a loop, and much later writes":      {"-/s/1 -/s/2 -/s/3 -/s/4 ... ~/invoice +/s/2 -/t/1", "2-5"},
		"a loop over a tree":                 {"-/a/1 -/a/2 -/a/3 -/b/1 -/c/1", "2-6"},
		"a loop between other writes":        {"-/s/1 ~/n -/s/2 ~/n ~/n -/s/3 ~/n", "2-7 only deletions"},
		"another deletion during the loop":   {"-/s/1 -/s/2 ~/n -/t/1 -/s/3 -/s/4", "2-3,6-7 or 2-7"},
		"a later deletion in its directory":  {"-/s/1 -/s/2 -/s/3 ~/n ~/n ~/n -/s/9", "2-4 or 2-8 only deletions"},
		"a prefix, and then one other key":   {"-/s/1,/s/2,/s/3 -/t/1", "2 or 2-3"},
		"a prefix with many keys":            {"+/a +/k +/l -/a,/b,/c,/d,/e,/f,/g,/h,/i,/j,/k,/l", "5"},
		"a prefix whose keys were updated":   {"~/a ~/b ~/c -/a,/b,/c", "5 or 2-5"},
		"an overwrite after an old deletion": {"-/old +/a ~/a", "4"},
		"one overwrite":                      {setup + "~/s/1", "8"},
		"a bad deploy":                       {"~/a ~/b ~/c ~/d ~/e", "2-6"},
		"a bad deploy after a good one":      {"~/a ~/b ~/c ~/d ~/e ~/a ~/b ~/c ~/d ~/e", "7-11"},
		"two overwrites at unknown times":    {"~/a ~/b", ""},
		"a burst of writes during the loop":  {"-/s/1 -/s/2 -/s/3 ~/n ~/n ~/n ~/n -/s/4 -/s/5 -/s/6", "2-11 only deletions"},
		"a counter":                          {"~/n ~/n ~/n ~/n ~/n", ""},
		"a queue":                            {"+/q/1 -/q/1 +/q/2 -/q/2 +/q/3 -/q/3 +/q/4 -/q/4", ""},
		"a prefix next to a queue":           {"+/q/1 -/q/1 +/q/2 -/q/2 -/s/1,/s/2,/s/3 +/q/3 -/q/3 +/q/4 -/q/4", "6"},
		"expired leases":                     {"@/l/1,/l/2,/l/3 -/l/1,/l/2,/l/3", ""},
		"only new keys":                      {"+/a +/b", ""},

		"overwrites, then deletions": {setup + "~/s/1 ~/s/2 ~/s/3 -/s/4 -/s/5 -/s/6", "8-13 or 11-13"},
		"both in turn":               {setup + "~/s/1 -/s/2 ~/s/3 -/s/4 ~/s/5 -/s/6", "8-13 or 9-13 only deletions"},
		"both, next to a counter":    {setup + "~/s/1 ~/n ~/s/2 ~/s/3 -/s/4 ~/n -/s/5 -/s/6 ~/n", "8,10-12,14-15 or 12-15 only deletions"},
		"renames":                    {setup + "+/t/4 -/s/4 +/t/5 -/s/5 +/t/6 -/s/6", "8-13 or 9-13 only deletions"},
		"renames that delete first":  {setup + "-/s/4 +/t/4 -/s/5 +/t/5 -/s/6 +/t/6", "8-13 or 8-12 only deletions"},
		"renames in transactions":    {setup + "-/s/4,+/t/4 -/s/5,+/t/5 ~/n -/s/6,+/t/6 ~/n", "8-9,11"},
		"a copy, then deletions":     {setup + "+/t/4 +/t/5 +/t/6 -/s/4,/s/5,/s/6", "11 or 8-11"},
		"an import":                  {setup + "~/s/2 ~/s/3 +/s/a ~/s/4 ~/s/5 ~/s/6 +/s/b +/s/c", "8-15 or 8-9,11-13"},
		"an import that wipes first": {setup + "-/s/4,/s/5,/s/6 +/s/4 +/s/5 +/s/a", "8-11 or 8"},
		"a forgotten beginning":      {"~/s/0 -/s/1,/s/2,/s/3" + strings.Repeat(" ~/n", 2*loggedChanges), ""},
	} {
		if got := suggested(t, "", c.history); got != c.want {
			t.Errorf("%s: suggests %q, want %q", name, got, c.want)
		}
	}
}

func TestSuggestions_Kubernetes(t *testing.T) {
	t.Parallel()
	const (
		chart     = " -deployments/a/web -clusterroles/web -roles/b/web -HELM1 -HELM2"
		namespace = " !namespaces/a -configmaps/a/ca -namespaces/a"
		whole     = "clusterroles/web namespaces/a roles/b/web at "
		crd       = "apiextensions.k8s.io/customresourcedefinitions/apps.z.io"
	)
	for name, c := range map[string]struct{ history, want string }{
		"a namespace":                    {namespace, "namespaces/a"},
		"an encrypted namespace":         {"#namespaces/a -secrets/a/s -namespaces/a", "namespaces/a"},
		"a namespace with a release":     {"#HELM1 !namespaces/a -HELM1 -namespaces/a", "namespaces/a"},
		"a namespace that is back":       {namespace + " +configmaps/a/ca +namespaces/a", ""},
		"a namespace that is back empty": {namespace + " +namespaces/a", "namespaces/a"},
		"a Deployment":                   {"-deployments/x/a -replicasets/x/a-1 -pods/x/a-1-1", "deployments/x/a"},
		"two objects":                    {"-secrets/x/a -secrets/x/b", "secrets/x/a secrets/x/b at 1 or secrets/x/a or secrets/x/b"},
		"churn":                          {"-pods/x/a -pods/x/b -pods/x/c ~secrets/x/a", ""},
		"routine deletions":              {"-secrets/a/s -secrets/b/s -secrets/c/s -secrets/d/s", ""},
		"an uninstall":                   {"~HELM2 ?HELM2 ?HELM2" + chart, whole + "2"},
		"an encrypted uninstall":         {"#HELM1 #HELM2 #HELM2" + chart, whole + "3"},
		"after an upgrade":               {"-secrets/a/hook +HELM2 ?HELM2" + chart, "secrets/a/hook or " + whole + "3"},
		"after another deletion":         {"-secrets/a/old ?HELM2" + chart + namespace, whole + "1 or " + whole + "2 or namespaces/a"},
		"a kept history":                 {"?HELM1 -roles/a/r ~HELM1", "roles/a/r and a rollback"},
		"after its rollback":             {"?HELM1 ~HELM1 +HELM2 -roles/a/r", "roles/a/r"},
		"and then its namespace":         {"?HELM2" + chart + namespace, whole + "1 or namespaces/a"},
		"and another deletion, later":    {"?HELM1 -roles/a/r -HELM1 ... -roles/a/x", "roles/a/r secrets/a/sh.helm.release.v1.web.v1 at 1 or roles/a/x"},
		"pruning, with a volume":         {"!persistentvolumeclaims/a/c -roles/a/r -roles/a/s -roles/a/t -persistentvolumeclaims/a/c -persistentvolumes/v", "namespaces/a at 1"},
		"instances, then their type": {
			"-z.io/apps/a/x -z.io/apps/b/x !" + crd + " -" + crd + " -apiregistration.k8s.io/apiservices/v1.z.io",
			"customresourcedefinitions.apiextensions.k8s.io/apps.z.io at 1 or customresourcedefinitions.apiextensions.k8s.io/apps.z.io",
		},
	} {
		if got := suggested(t, "/registry/", c.history); got != c.want {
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
