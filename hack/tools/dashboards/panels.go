package main

import (
	"strconv"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

// Units, as Grafana names them.
const (
	size      = "bytes"
	bytesRate = "Bps"
	seconds   = "s"
	share     = "percentunit"
	perSecond = "ops"
	count     = "short"
)

// Colours.
const (
	green  = "green"
	yellow = "yellow"
	orange = "orange"
	red    = "red"
	grey   = "text"
	blue   = "blue"
)

// source is the Prometheus that the reader chooses.
var source = common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}

// board is a dashboard with the variables datasource and namespace.
func board(uid, title, description string) *dashboard.DashboardBuilder {
	return dashboard.NewDashboardBuilder(title).Uid(uid).Description(description).Tags([]string{"etcd", "quorate"}).
		Refresh("30s").Time("now-1h", "now").Timezone("browser").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Prometheus").Type("prometheus"))
}

func variable(name, query string) *dashboard.QueryVariableBuilder {
	return dashboard.NewQueryVariableBuilder(name).Datasource(source).Refresh(dashboard.VariableRefreshOnTimeRangeChanged).
		Query(dashboard.StringOrMap{String: new(query)}).Sort(dashboard.VariableSortAlphabeticalAsc)
}

// query is an expression, and how its series are named.
type query struct{ expr, legend string }

func lines(title, unit, description string, queries ...query) *timeseries.PanelBuilder {
	panel := timeseries.NewPanelBuilder().Title(title).Description(description).Unit(unit).Datasource(source).
		Span(8).Height(7).FillOpacity(8).LineWidth(1).ShowPoints(common.VisibilityModeNever).AxisSoftMin(0)
	for i, q := range queries {
		panel.WithTarget(prometheus.NewDataqueryBuilder().RefId(refID(i)).Expr(q.expr).LegendFormat(q.legend).Range())
	}
	return panel
}

// newest shows the last value of each series.
func newest() cog.Builder[common.ReduceDataOptions] {
	return common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})
}

// number shows the present value; levels colour it.
func number(title, unit, description, expr string, levels ...dashboard.Threshold) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Description(description).Unit(unit).Datasource(source).Span(4).Height(4).
		GraphMode(common.BigValueGraphModeNone).ColorMode(common.BigValueColorModeValue).ReduceOptions(newest()).
		Thresholds(thresholds(levels)).
		WithTarget(instant(0, expr).LegendFormat("__auto"))
}

// word shows the value of a label.
func word(title, description, expr, label string) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(4).Height(4).
		GraphMode(common.BigValueGraphModeNone).ColorMode(common.BigValueColorModeNone).ReduceOptions(newest()).
		TextMode(common.BigValueTextModeName).WithTarget(instant(0, expr).LegendFormat("{{" + label + "}}"))
}

func instant(i int, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().RefId(refID(i)).Expr(expr).Instant()
}

func refID(i int) string { return string(rune('A' + i)) }

func level(from float64, colour string) dashboard.Threshold {
	return dashboard.Threshold{Value: &from, Color: colour}
}

// thresholds colour a value by the highest level that it reaches; below all of them it is green.
func thresholds(levels []dashboard.Threshold) cog.Builder[dashboard.ThresholdsConfig] {
	return dashboard.NewThresholdsConfigBuilder().Mode(dashboard.ThresholdsModeAbsolute).
		Steps(append([]dashboard.Threshold{{Color: green}}, levels...))
}

// column of a table: the value of a query, or a label of all of them.
type column struct {
	title string
	// expr is empty for a label, which field then names.
	expr, field string
	unit        string
	levels      []dashboard.Threshold
	mappings    []dashboard.ValueMapping
	link        string
}

// rows is a table with one row for each combination of labels that the queries have in common.
func rows(title, description string, columns ...column) *table.PanelBuilder {
	panel := table.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(24).Height(12).
		Filterable(true)
	names, order, hidden := map[string]string{}, map[string]int{}, map[string]bool{"Time": true}
	queries := 0
	for i, c := range columns {
		field := c.field
		if c.expr != "" {
			panel.WithTarget(instant(queries, c.expr).Format(prometheus.PromQueryFormatTable))
			if field == "" {
				field = "Value #" + refID(queries)
			} else { // the value says nothing: the label does
				hidden["Value #"+refID(queries)] = true
			}
			queries++
		}
		names[field], order[field] = c.title, i
		if all := properties(c); len(all) > 0 { // Grafana throws on an override whose properties are null
			panel.OverrideByName(c.title, all)
		}
	}
	return panel.WithTransformation(dashboard.DataTransformerConfig{Id: "merge", Options: map[string]any{}}).
		WithTransformation(dashboard.DataTransformerConfig{Id: "organize", Options: map[string]any{
			"excludeByName": hidden, "renameByName": names, "indexByName": order,
		}})
}

// properties are how the cells of a column look.
func properties(c column) []dashboard.DynamicConfigValue {
	var all []dashboard.DynamicConfigValue
	add := func(id string, value any) { all = append(all, dashboard.DynamicConfigValue{Id: id, Value: value}) }
	if c.unit != "" {
		add("unit", c.unit)
	}
	if len(c.levels) > 0 {
		add("thresholds", map[string]any{
			"mode": "absolute", "steps": append([]dashboard.Threshold{{Color: green}}, c.levels...),
		})
	}
	if len(c.mappings) > 0 {
		add("mappings", c.mappings)
	}
	if len(c.levels)+len(c.mappings) > 0 {
		add("custom.cellOptions", map[string]any{"type": "color-text"})
	}
	if c.link != "" {
		add("links", []map[string]any{{"title": "Show this cluster", "url": c.link}})
	}
	return all
}

// meaning of a number, in words.
type meaning struct {
	value        int
	text, colour string
}

func mappings(all ...meaning) []dashboard.ValueMapping {
	options := map[string]dashboard.ValueMappingResult{}
	for i, m := range all {
		options[strconv.Itoa(m.value)] = dashboard.ValueMappingResult{Text: &m.text, Color: &m.colour, Index: new(int32(i))}
	}
	return []dashboard.ValueMapping{{
		ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: options},
	}}
}
