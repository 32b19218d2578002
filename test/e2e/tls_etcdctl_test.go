//go:build e2e

package e2e

import (
	"strings"
)

// etcdctlWorksInEveryPod checks that etcdctl in a member's Pod needs no flags for certificates.
func (c *cluster) etcdctlWorksInEveryPod(version string) {
	c.t.Helper()
	c.everyMember(func(member string) {
		key := "/of/" + member
		if got := strings.TrimSpace(c.etcdctl(member, "put", key, "value")); got != "OK" {
			c.t.Errorf("etcdctl put in %s says %q, want OK", member, got)
		}
		if got := c.etcdctl(member, "get", "/of/", "--prefix", "--keys-only"); !strings.Contains(got, key+"\n") {
			c.t.Errorf("etcdctl get /of/ --prefix --keys-only in %s says\n%s\nwant it to name %s", member, got, key)
		}
		table := c.etcdctl(member, "endpoint", "status", "--cluster", "-w", "table")
		c.everyMember(func(other string) {
			if row := rowOf(table, "https://"+other+"."); !strings.Contains(row, " "+version+" ") {
				c.t.Errorf("etcdctl endpoint status --cluster -w table in %s has the row %q for %s, want one with %s:\n%s",
					member, row, other, version, table)
			}
		})
	})
}

// rowOf is the row of a table that holds the text.
func rowOf(table, text string) string {
	for row := range strings.Lines(table) {
		if strings.Contains(row, text) {
			return row
		}
	}
	return ""
}
