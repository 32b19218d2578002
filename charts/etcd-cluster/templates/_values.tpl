{{- /*
etcd-cluster.normal returns a value as the API server wants it, as JSON: with its templates rendered, its scalars of the
right type, and without nulls and empty maps. Server-side apply rejects a map that was emptied.
value: any value. types: its part of types.json.
*/ -}}
{{- define "etcd-cluster.normal" }}
{{- $root := .root }}
{{- $types := .types }}
{{- $out := .value }}
{{- if kindIs "map" .value }}
{{-   $out = dict }}
{{-   $types = kindIs "map" $types | ternary $types dict }}
{{-   range $key, $value := .value }}
{{-     $json := include "etcd-cluster.normal" (dict "root" $root "value" $value "types" (get $types $key | default (get $types "*"))) }}
{{- /*  These are switches, and an empty selector selects everything. */}}
{{-     $means := or (has $key (list "ephemeral" "networkPolicy" "password")) (and (hasSuffix "Selector" $key) (ne $key "nodeSelector")) }}
{{-     if and (ne $json "null") (or (ne $json "{}") $means) }}
{{-       if contains "{{" $key }}
{{-         $key = tpl $key $root }}
{{-       end }}
{{-       $_ := set $out $key (first (fromJsonArray (printf "[%s]" $json))) }}
{{-     end }}
{{-   end }}
{{- else if kindIs "slice" .value }}
{{-   $items := list }}
{{-   range .value }}
{{-     $items = append $items (include "etcd-cluster.normal" (dict "root" $root "value" . "types" $types)) }}
{{-   end }}
{{-   $out = fromJsonArray (printf "[%s]" (join "," (without $items "null"))) }}
{{- else if kindIs "string" .value }}
{{-   if contains "{{" .value }}
{{-     $out = tpl .value $root }}
{{-   end }}
{{-   if has $types (list "integer" "boolean") }}
{{-     $out = (fromYaml (print "value: " $out)).value }}
{{-   end }}
{{- else if kindIs "invalid" .value }}
{{- else if or (has $types (list "string")) (and (has $types (list "quantity")) (contains "." (toJson .value))) }}
{{-   $out = toJson .value }}
{{- end }}
{{- toJson $out }}
{{- end }}
