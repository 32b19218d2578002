package store_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/archive/store"
)

func numbered(from, to int) (names []string) {
	for i := from; i < to; i++ {
		names = append(names, fmt.Sprintf("log/%04d", i))
	}
	return names
}

// skipSummarized imitates the archive's filter: a summary hides a range, unless a mark that sorts before it says not to.
func skipSummarized() store.Skip {
	var marked, summarized bool
	return func(name string) string {
		marked = marked || name == "damaged"
		summarized = summarized || (name == "denied" && !marked)
		if summarized && name >= "log/0000" && name < "log/2500" {
			return "log/2500"
		}
		return ""
	}
}

func TestListing_AnyOrder(t *testing.T) {
	t.Parallel()
	summary, mark, log, rest := []string{"denied"}, []string{"damaged"}, numbered(0, 2600), numbered(2500, 2600)
	for name, tt := range map[string]struct {
		order, want []string
		ignoresFrom bool
		// most is how many names the storage may have to send.
		most int
	}{
		"sorted":                  {order: slices.Concat(summary, log), want: slices.Concat(summary, rest), most: 1100},
		"From is ignored":         {order: slices.Concat(summary, log), want: slices.Concat(summary, rest), ignoresFrom: true, most: 3601},
		"by time":                 {order: slices.Concat(log, summary), want: slices.Concat(summary, rest), most: 2601},
		"the mark comes too late": {order: slices.Concat(summary, mark, log), want: slices.Concat(mark, summary, log), most: 2602},
		"disorder after a jump": {
			order: slices.Concat(summary, log[:1500], []string{"proof"}, log[1500:], []string{"head"}),
			want:  slices.Concat(summary, []string{"head"}, rest, []string{"proof"}), most: 3704,
		},
	} {
		t.Run(name, func(t *testing.T) {
			l, sent := store.Listing{Skip: skipSummarized()}, 0
			for l.More() {
				first := 0
				if !tt.ignoresFrom {
					first = max(0, slices.Index(tt.order, l.From))
				}
				for _, name := range tt.order[first:] {
					sent++
					if !l.Add(store.Object{Name: name}) {
						break
					}
				}
			}
			var got []string
			for _, o := range l.Objects() {
				got = append(got, o.Name)
			}
			if streamed := listFromStart(tt.order); !slices.Equal(streamed, tt.want) {
				t.Errorf("with AddNext, got %d names, want %d in order", len(streamed), len(tt.want))
			}
			if !slices.Equal(got, tt.want) || sent > tt.most {
				t.Errorf("got %d names out of %d sent, want %d in order, out of at most %d", len(got), sent, len(tt.want), tt.most)
			}
		})
	}
}

func listFromStart(order []string) (names []string) {
	l := store.Listing{Skip: skipSummarized()}
	for l.More() {
		for _, name := range order {
			if !l.AddNext(store.Object{Name: name}) {
				break
			}
		}
	}
	for _, o := range l.Objects() {
		names = append(names, o.Name)
	}
	return names
}
