{{- /* The objects of config/prometheus for the Prometheus operator, and the dashboards of config/grafana. */ -}}
{{- $monitoring := .Values.monitoring }}
{{- $place := dict "root" . "namespace" .Release.Namespace "operator" .Release.Namespace }}
{{- range $what, $file := dict "operator" "operator_monitor" "members" "member_monitor" "alerts" "alerts" }}
{{- if (get $monitoring $what).enabled }}
{{- $object := $.Files.Get (printf "files/prometheus/%s.yaml" $file) | fromYaml }}
{{- $_ := set $object.metadata "labels" $monitoring.labels }}
{{- range $endpoint := concat (default (list) $object.spec.endpoints) (default (list) $object.spec.podMetricsEndpoints) }}
{{- $_ := set $endpoint "interval" $monitoring.interval }}
{{- with (get $monitoring $what).metricRelabelings }}
{{- $_ := set $endpoint "metricRelabelings" . }}
{{- end }}
{{- end }}
{{- include "quorate.object" (merge (dict "object" $object) $place) }}
{{- end }}
{{- end }}
{{- if $monitoring.prometheus.serviceAccount }}
{{- $role := dict "apiGroup" "rbac.authorization.k8s.io" "kind" "ClusterRole" "name" "quorate-metrics-reader" }}
{{- $reader := dict "kind" "ServiceAccount" "name" $monitoring.prometheus.serviceAccount }}
{{- $binding := dict "apiVersion" "rbac.authorization.k8s.io/v1" "kind" "ClusterRoleBinding" "roleRef" $role }}
{{- $_ := set $binding "metadata" (dict "name" "quorate-prometheus") }}
{{- $_ := set $binding "subjects" (list $reader) }}
{{- include "quorate.object" (dict "root" . "object" $binding "operator" $monitoring.prometheus.namespace) }}
{{- end }}
{{- if $monitoring.dashboards.enabled }}
{{- range $path, $_ := .Files.Glob "files/grafana/*.json" }}
{{- $metadata := dict "name" (printf "%s-dashboard" (base $path | trimSuffix ".json")) "labels" $monitoring.dashboards.labels }}
{{- $object := dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata }}
{{- $_ := set $object "data" (dict (base $path) ($.Files.Get $path)) }}
{{- include "quorate.object" (merge (dict "object" $object) $place) }}
{{- end }}
{{- end }}
