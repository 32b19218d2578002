package main

import (
	"context"
	"errors"
	"fmt"
	"text/tabwriter"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/scenario"
)

// compare measures each fault on two new clusters. The operator is switched off before the fault of the second.
func (r *runner) compare(ctx context.Context) error {
	table := tabwriter.NewWriter(r.out, 0, 0, 3, ' ', 0)
	rows := "\nFAULT\tNO WRITE FOR\tWHOLE AFTER\tWITHOUT OPERATOR: NO WRITE FOR\tWHOLE AFTER\n"
	var failures []error
	for _, kind := range fault.Kinds() {
		if kind.Is(fault.Control) || ctx.Err() != nil {
			continue
		}
		rows += kind.Name
		for _, operator := range []bool{true, false} {
			cells, err := r.measure(ctx, scenario.Alone(kind, operator))
			rows, failures = rows+"\t"+cells, append(failures, err)
		}
		rows += "\n"
	}
	fmt.Fprint(table, rows)
	return errors.Join(append(failures, table.Flush(), ctx.Err())...)
}

// measure returns two cells: the longest gap, and the time from the beginning of the fault to a whole cluster.
func (r *runner) measure(ctx context.Context, plan scenario.Plan) (string, error) {
	h, v, err := r.runScenario(ctx, plan)
	if err == nil && (len(v.Findings) > 0 || h.Faults[0].Missed != "") {
		err = fmt.Errorf("%s has a finding, or its fault was missed", plan.Name)
	}
	if err != nil {
		return "failed\t", err
	}
	began, whole := h.Faults[0].From, "no"
	if spans := h.While(history.Look.Whole); h.Looks[len(h.Looks)-1].Whole() {
		whole = fmt.Sprintf("%.0f s", max(0, spans[len(spans)-1].From-began).Seconds())
	}
	return seconds(h.LongestGap(history.Span{From: began, To: h.Length})) + "\t" + whole, nil
}
