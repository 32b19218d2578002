package etcdlog

import (
	"slices"
	"testing"
)

func TestParse(t *testing.T) {
	const (
		inJSON  = `{"level":"panic","msg":"failed to open database","size":7,"error":"invalid database"}`
		console = "2026-12-29T23:27:19.212199Z\tpanic\tbackend/backend.go:205\tfailed to open database\t" +
			`{"size": 7, "error": "invalid database"}`
	)
	whole := Line{{"level", "panic"}, {"msg", "failed to open database"}, {"size", "7"}, {"error", "invalid database"}}
	for name, row := range map[string]struct {
		text string
		want Line
	}{
		"JSON":                      {inJSON + "\n", whole},
		"console":                   {console + "\n", whole},
		"JSON without its start":    {inJSON[25:], whole[3:]},
		"console without its start": {console[40:], whole[3:]},
		"JSON without its end":      {inJSON[:len(inJSON)-2], slices.Concat(whole[:2], whole[3:])},
		"a named logger, and no fields": {
			"2026-12-29T23:27:19.2Z\tinfo\traft\tv3@v3.6.0/raft.go:970\t8e became leader", Line{{"level", "info"}, {"msg", "8e became leader"}},
		},
		"a panic":   {"panic: failed to open database", nil},
		"its stack": {"\tgo.etcd.io/etcd/server/v3/main.go:31 +0x28", nil},
	} {
		if got := Parse(row.text); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestHides(t *testing.T) {
	for flag, want := range map[string]bool{"--name=a": false, "--log-level=warn": false, "--log-level=error": true} {
		if got := Hides([]string{flag}, "warn"); got != want {
			t.Errorf("%s hides warnings: %t, want %t", flag, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`{"level":"fatal","msg":"failed to open","error":"bad \"page\"","size":3}`)
	f.Add("2027-01-01T00:00:00Z\twarn\traft\tetcdserver/raft.go:12\tslow\t{\"took\": \"1s\"}\n")
	f.Add(`vel":"fatal","msg":"cut at any byt`)
	f.Add("\ta\t:0\t")
	f.Fuzz(func(t *testing.T, text string) {
		const unnamed = 2 // a console line does not spell out the names of its level and message
		if line := Parse(text); len(line) > unnamed+len(text)/4 {
			t.Errorf("%q has %d fields", text, len(line))
		}
	})
}
