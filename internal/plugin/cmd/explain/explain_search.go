package explain

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// synonyms lead from words that are in no heading, or in a misleading one, to the topic that explains them.
var synonyms = map[string]string{
	"etcdcluster": "concepts", "etcdarchive": "backup/continuous-backup", "etcdbackup": "backup/on-demand-backup",
	"etcduser": "connect/connect-with-a-certificate", "lineage": "restore/several-lineages",
	"rehearsal": "backup/continuous-backup", "rpo": "backup/continuous-backup", "pitr": "restore/choose-a-point-in-time",
	"rollback": "restore/roll-back-a-running-cluster",
	"replicas": "scale", "resize": "space/expand-volumes", "defrag": "space/defragmentation", "auth": "users",
	"loadbalancer": "expose/connect-from-outside-kubernetes", "argocd": "gitops/argo-cd", "migrate": "move-in",
	"migration": "move-in", "grafana": "monitoring", "prometheus": "monitoring", "ssl": "tls", "quorum": "read-status",
	"availability zone":   "platforms/spread-members-across-nodes-and-zones",
	"too many open files": "clients/too-many-open-connections",
}

const (
	// fieldsPage has an entry for every field of a spec.
	fieldsPage = "reference/spec.md"
	// mostHits is how many places a search lists.
	mostHits = 5
)

// hit is a part of the manual that has all words of a search.
type hit struct {
	topic   string
	inTitle bool
	// weight orders hits of the same kind: a shorter title, or more mentions in the text, is better.
	weight int
}

// search explains ordinary words: by a synonym, a page or heading in another form of the word, or a field of that name.
// Otherwise it lists the places that mention them.
func search(query string, width int) string {
	wanted := stems(query)
	if len(wanted) == 0 {
		return ""
	}
	hits, topic := findHits(wanted), topicOf(wanted)
	if topic == "" && len(hits) > 0 && hits[0].inTitle {
		topic = hits[0].topic
	}
	text := fieldEntries(query, width)
	if topic != "" {
		text = passageOf(topic, width)
	}
	hits = slices.DeleteFunc(hits, func(h hit) bool { return h.topic == topic })
	if len(hits) == 0 {
		return text
	}
	text = strings.TrimLeft(strings.TrimRight(text, "\n")+"\n\n", "\n") + "Mentioned in:\n"
	for _, h := range hits[:min(len(hits), mostHits)] {
		text += "  kubectl quorate explain " + h.topic + "\n"
	}
	return text
}

// topicOf returns the synonym or page with these stems.
func topicOf(wanted []string) string {
	for word, topic := range synonyms {
		if strings.Join(stems(word), "") == strings.Join(wanted, "") {
			return topic
		}
	}
	for _, name := range pageNames() {
		if slices.Equal(stems(name), wanted) {
			return name
		}
	}
	return ""
}

// findHits returns the parts that have all stems, the best first.
func findHits(wanted []string) []hit {
	var hits []hit
	for _, name := range allPages() {
		for _, part := range readPage(name).parts {
			h := hit{topic: pageName(name)}
			if part.level > 1 {
				h.topic += "/" + slug(part.title)
			}
			h.weight = mentions(stems(part.text), wanted)
			// The headings of the API reference are names of fields, which fieldEntries shows.
			if title := stems(part.title); mentions(title, wanted) > 0 && name != fieldsPage {
				h.inTitle, h.weight = true, -len(title)
			}
			if h.weight != 0 {
				hits = append(hits, h)
			}
		}
	}
	rank := map[bool]int{true: 1}
	slices.SortStableFunc(hits, func(a, b hit) int {
		return cmp.Or(rank[b.inTitle]-rank[a.inTitle], b.weight-a.weight)
	})
	return hits
}

// mentions counts how often the rarest of the wanted stems occurs.
func mentions(text, wanted []string) int {
	count := map[string]int{}
	for _, word := range text {
		count[word]++
	}
	least := len(text)
	for _, word := range wanted {
		least = min(least, count[word])
	}
	return least
}

// fieldEntries shows the fields whose path ends with the query, such as nodePort or spec.storage.size.
func fieldEntries(query string, width int) string {
	var text strings.Builder
	suffix := "." + strings.TrimPrefix(strings.ToLower(query), "spec.")
	for line := range strings.Lines(pageText(fieldsPage)) {
		entry, isEntry := strings.CutPrefix(line, "* `")
		if field, _, _ := strings.Cut(entry, "`"); isEntry && strings.HasSuffix("."+strings.ToLower(field), suffix) {
			writeRow(&text, strings.SplitN(strings.ReplaceAll(entry, inPage, "]("+fieldsPage+"#"), ": ", 2), width)
		}
	}
	return text.String()
}

func stems(text string) []string {
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := strings.FieldsFunc(strings.ToLower(text), separates)
	for i, word := range words {
		words[i] = stem(word)
	}
	return words
}

// stem removes common English endings, so that scale, scales and scaling are the same word.
func stem(word string) string {
	const shortest = 3
	for _, ending := range []string{"s", "ing", "ion", "ed", "e"} {
		if rest, found := strings.CutSuffix(word, ending); found && len(rest) >= shortest {
			word = rest
		}
	}
	return word
}
