{{- /*
etcd-cluster.ignored maps the top-level values that look like settings, but have no effect, to their replacements, as
JSON: those of Bitnami's chart, fields of the spec, and misspellings. Any other value may belong to a parent chart.
*/ -}}
{{- define "etcd-cluster.ignored" }}
{{- $own := dict "archives" "map" "cluster" "map" "commonAnnotations" "map" "commonLabels" "map" "enabled" "bool" "global" "map"
  "fullnameOverride" "string" "nameOverride" "string" "parentValues" "slice" "previous" "map" "users" "map" }}
{{- $fields := (.Files.Get "types.json" | fromJson).EtcdCluster }}
{{- $found := dict }}
{{- range $key, $value := .Values }}
{{-   if not (or (hasKey $own $key) (kindIs "invalid" $value) (has $key ($.Values.parentValues | default list))) }}
{{-     range $name, $kind := $own }}
{{-       if and (kindIs $kind $value) (regexMatch (include "etcd-cluster.typos" $name) $key) }}
{{-         $_ := set $found $key (print "use " $name) }}
{{-       end }}
{{-     end }}
{{-     if hasKey $fields $key }}
{{-       $_ := set $found $key (print "use cluster.spec." $key) }}
{{-     end }}
{{-     range $advice, $keys := $.Files.Get "replacements.yaml" | fromYaml }}
{{-       if has $key $keys }}
{{-         $_ := set $found $key (replace "KEY" $key $advice) }}
{{-       end }}
{{-     end }}
{{-   end }}
{{- end }}
{{- toJson $found }}
{{- end }}

{{- /*
etcd-cluster.typos is a regular expression for a name in any case, with one letter wrong, missing, added or swapped.
*/ -}}
{{- define "etcd-cluster.typos" -}}
(?i)^({{ . }}.
{{- range $i, $letter := splitList "" . }}
{{-   $after := substr (add1 $i | int) -1 $ -}}
|{{ substr 0 $i $ }}(.?{{ $letter }}?{{ $after }}|{{ trunc 1 $after }}{{ $letter }}{{ trimPrefix (trunc 1 $after) $after }})
{{- end }})$
{{- end }}

{{- /*
etcd-cluster.checkValues returns a warning if values are ignored. It fails only for values that every version of the
chart has refused. Any other may be in a working release, which must install again after a disaster.
*/ -}}
{{- define "etcd-cluster.checkValues" }}
{{- with include "etcd-cluster.ignored" . | fromJson }}
{{- $text := "the chart etcd-cluster does not read these values:" }}
{{- range $key, $advice := . }}
{{-   $text = printf "%s\n  %s: %s." $text $key $advice }}
{{- end }}
{{- $text = print $text "\nRemove them, or set them to null. If a parent chart reads one itself, list it in parentValues" }}
{{- if pick . "auth" "disasterRecovery" "image" "persistence" "replicaCount" "resources" "spec" }}
{{-   fail $text }}
{{- end }}
{{- $text }}
{{- end }}
{{- end }}
