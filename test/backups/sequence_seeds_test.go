//go:build integration

package backups

// These take about a minute.
func init() { defaultSeeds = 100 }
