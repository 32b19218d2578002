package sim

// spaceActions fill and empty databases and volumes.
func spaceActions(w *world) []action {
	return []action{
		{"a client fills the database", 3, always, func(r *draws) {
			for range number(r, "writes", 1, 6) {
				w.fill(number[int64](r, "bytes", 128<<20, gib))
			}
		}},
		{"the user deletes data and compacts", 3, always, func(*draws) { w.freeSpace() }},
		{"the user edits the size of the volumes", 3, always, func(r *draws) {
			size := pick(r, "size", []int64{8, 8, 12, 20})
			w.editStorage(size, pick(r, "maxSize", []int64{0, 20, 40}))
		}},
		{"the user edits the quota", 3, always, func(r *draws) {
			w.editQuota(pick(r, "quota", []int64{0, 0, gib, 2 * gib, 6 * gib}))
		}},
		{"the user edits what may be compacted", 3, always, func(r *draws) {
			w.editMaintenance(flip(r, "compact"), pick(r, "keep", []int64{1, 3, 1000}))
		}},
		{"volumes can be expanded, or no longer", 3, always, func(r *draws) {
			w.space.expandable, w.space.stuck = flip(r, "permitted"), flip(r, "stuck")
			w.log("volumes can be expanded: %t, the provider fails: %t", w.space.expandable, w.space.stuck)
		}},
	}
}
