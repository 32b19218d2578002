{{- /* The objects of config/prometheus for the Prometheus operator, and the dashboards of config/grafana. */ -}}
{{- $monitoring := .Values.monitoring }}
{{- $place := dict "root" . "namespace" .Release.Namespace "operator" .Release.Namespace }}
{{- $token := $monitoring.operator.tokenSecret }}
{{- $scraper := include "quorate.name" (dict "root" . "name" "quorate-metrics") }}
{{- $secret := $token.create | ternary $scraper $token.name }}
{{- range $what, $file := dict "operator" "operator_monitor" "members" "member_monitor" "alerts" "alerts" }}
{{- if (get $monitoring $what).enabled }}
{{- $object := $.Files.Get (printf "files/prometheus/%s.yaml" $file) | fromYaml }}
{{- $_ := set $object.metadata "labels" $monitoring.labels }}
{{- range $endpoint := concat (default (list) $object.spec.endpoints) (default (list) $object.spec.podMetricsEndpoints) }}
{{- $_ := set $endpoint "interval" $monitoring.interval }}
{{- if and $secret $endpoint.bearerTokenFile }}
{{- $_ := unset $endpoint "bearerTokenFile" }}
{{- $_ := set $endpoint "authorization" (dict "credentials" (dict "name" $secret "key" "token")) }}
{{- end }}
{{- with (get $monitoring $what).metricRelabelings }}
{{- $_ := set $endpoint "metricRelabelings" . }}
{{- end }}
{{- end }}
{{- include "quorate.object" (merge (dict "object" $object) $place) }}
{{- end }}
{{- end }}
{{- with $monitoring.prometheus.serviceAccount }}
{{- include "quorate.metricsBinding" (dict "root" $ "name" "quorate-prometheus" "account" . "namespace" $monitoring.prometheus.namespace) }}
{{- end }}
{{- if $token.create }}
{{- $account := dict "apiVersion" "v1" "kind" "ServiceAccount" "metadata" (dict "name" "quorate-metrics") }}
{{- include "quorate.object" (merge (dict "object" $account) $place) }}
{{- include "quorate.metricsBinding" (dict "root" . "name" "quorate-metrics" "account" $scraper "namespace" .Release.Namespace) }}
{{- $metadata := dict "name" "quorate-metrics" "annotations" (dict "kubernetes.io/service-account.name" $scraper) }}
{{- $object := dict "apiVersion" "v1" "kind" "Secret" "type" "kubernetes.io/service-account-token" "metadata" $metadata }}
{{- include "quorate.object" (merge (dict "object" $object) $place) }}
{{- end }}
{{- if $monitoring.dashboards.enabled }}
{{- range $path, $_ := .Files.Glob "files/grafana/*.json" }}
{{- $metadata := dict "name" (printf "%s-dashboard" (base $path | trimSuffix ".json")) "labels" $monitoring.dashboards.labels }}
{{- $object := dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata }}
{{- $_ := set $object "data" (dict (base $path) ($.Files.Get $path)) }}
{{- include "quorate.object" (merge (dict "object" $object) $place) }}
{{- end }}
{{- end }}
