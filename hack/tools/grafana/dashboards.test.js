// Takes every panel of config/grafana through the code that Grafana runs before it draws one. See make test-grafana.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { test } = require('node:test');

// The library expects a browser when it loads.
const { window } = new (require('jsdom').JSDOM)('', { url: 'http://grafana.invalid' });
for (const name of ['window', 'document', 'navigator', 'localStorage']) {
  Object.defineProperty(globalThis, name, { value: window[name], configurable: true });
}
const grafana = require('@grafana/data');
const { lastValueFrom } = require('rxjs');

// Grafana's frontend fills these registries when it starts.
grafana.standardFieldConfigEditorRegistry.setInit(() =>
  Object.values(grafana.FieldConfigProperty).map((id) => ({
    id, path: id, name: id, process: grafana.identityOverrideProcessor, shouldApply: () => true,
  })));
const transformers = new Map(Object.values(grafana.standardTransformers).map((t) => [t.id, t]));
grafana.standardTransformersRegistry.setInit(() =>
  [...transformers.values()].map((t) => ({ id: t.id, name: t.id, transformation: async () => t })));

// answer is what Prometheus returns for a query: one series, with the labels by which the query groups.
function answer({ refId, expr, format }) {
  const names = /\bby \(([^)]*)\)/.exec(expr)?.[1].split(', ') ?? [];
  const fields = [{ name: 'Time', type: 'time', values: [0] }];
  if (format === 'table') {
    fields.push(...names.map((name) => ({ name, type: 'string', values: ['a'] })));
  }
  fields.push({ name: format === 'table' ? `Value #${refId}` : 'Value', type: 'number', values: [1] });
  return grafana.toDataFrame({ refId, fields });
}

// fieldsOf returns the fields that a panel shows.
async function fieldsOf(panel) {
  const plugin = new grafana.PanelPlugin(null);
  plugin.meta = { id: panel.type, name: panel.type };
  plugin.useFieldConfig();
  const { fieldConfig } = grafana.getPanelOptionsWithDefaults({
    plugin, currentOptions: panel.options, currentFieldConfig: panel.fieldConfig, isAfterPluginChange: false,
  });
  const data = await lastValueFrom(grafana.transformDataFrame(panel.transformations ?? [], panel.targets.map(answer)));
  return grafana.applyFieldOverrides({
    data, fieldConfig, fieldConfigRegistry: plugin.fieldConfigRegistry, theme: grafana.createTheme(),
    replaceVariables: (text) => text,
  }).flatMap((frame) => frame.fields);
}

const folder = path.join(__dirname, '../../../config/grafana');
for (const file of ['quorate-cluster.json', 'quorate-clusters.json']) {
  const panels = JSON.parse(fs.readFileSync(path.join(folder, file))).panels.filter((panel) => panel.type !== 'row');
  assert.ok(panels.some((panel) => panel.type === 'table'), `${file} has no table`);
  for (const panel of panels) {
    test(`${file}: ${panel.title}`, async () => {
      const fields = await fieldsOf(panel);
      assert.ok(fields.length > 1, 'it shows no value');
      for (const field of fields) {
        assert.notEqual(field.display(field.values[0]).text, '', `${field.name} is empty`);
      }
      if (panel.type !== 'table') {
        return;
      }
      const { renameByName, indexByName } = panel.transformations.find((t) => t.id === 'organize').options;
      const columns = Object.keys(indexByName).sort((a, b) => indexByName[a] - indexByName[b]).map((n) => renameByName[n]);
      assert.deepEqual(fields.map((field) => field.config.displayName), columns);
      assert.ok(fields.every((field) => field.values.length === 1), 'the queries are not merged into one row');
      for (const { matcher, properties } of panel.fieldConfig.overrides) {
        const { config } = fields[columns.indexOf(matcher.options)];
        for (const { id } of properties.filter(({ id }) => !id.startsWith('custom.'))) {
          assert.ok(config[id], `the column ${matcher.options} did not get its ${id}`);
        }
      }
    });
  }
}
