package state

// OneIf returns 1 for true and 0 for false, for counting and sorting.
func OneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Percent returns part as a percentage of whole, rounded down. It is 0 if whole is.
func Percent(part, whole int64) int64 {
	if whole <= 0 {
		return 0
	}
	return int64(float64(part) / float64(whole) * 100)
}
