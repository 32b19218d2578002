package gate

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
)

type key struct{ benchmark, figure string }

// record is a figure of an accepted run. The recorded ratio is value/baseline.
type record struct{ value, baseline float64 }

type records map[key]record

func header() []string { return []string{"benchmark", "figure", "value", "baseline"} }

func readRecords(path string) (records, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the records (run this in the checkout's top directory, or set -records): %w", err)
	}
	rows, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if len(rows) == 0 || !slices.Equal(rows[0], header()) {
		return nil, fmt.Errorf("%s does not start with the columns %q", path, header())
	}
	all := records{}
	for _, row := range rows[1:] {
		value, errValue := strconv.ParseFloat(row[2], 64)
		baseline, errBaseline := strconv.ParseFloat(row[3], 64)
		if err := errors.Join(errValue, errBaseline); err != nil {
			return nil, fmt.Errorf("read %q in %s: %w", row[1], path, err)
		}
		all[key{row[0], row[1]}] = record{value, baseline}
	}
	return all, nil
}

func (all records) write(path string) error {
	byName := func(a, b key) int {
		return cmp.Or(cmp.Compare(a.benchmark, b.benchmark), cmp.Compare(a.figure, b.figure))
	}
	rows := [][]string{header()}
	for _, k := range slices.SortedFunc(maps.Keys(all), byName) {
		rows = append(rows, []string{k.benchmark, k.figure, number(all[k].value), number(all[k].baseline)})
	}
	var content bytes.Buffer
	if err := csv.NewWriter(&content).WriteAll(rows); err != nil {
		return fmt.Errorf("encode the records: %w", err)
	}
	if err := os.WriteFile(path, content.Bytes(), 0o600); err != nil {
		return fmt.Errorf("write the records: %w", err)
	}
	return nil
}

func number(v float64) string { return strconv.FormatFloat(v, 'g', 4, 64) }
