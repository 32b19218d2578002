{{- /*
quorate.object renders an object with its release name, namespace and common labels.
object: a manifest from config/. namespace: its target namespace. operator: the operator's namespace.
*/ -}}
{{- define "quorate.object" }}
{{- $metadata := .object.metadata }}
{{- $own := dict "app.kubernetes.io/name" "quorate" "app.kubernetes.io/part-of" "quorate" }}
{{- $release := include "quorate.labels" .root | fromYaml }}
{{- $_ := set $metadata "labels" (merge $own (default (dict) $metadata.labels) $release) }}
{{- $_ := set $metadata "name" (include "quorate.name" (dict "root" .root "name" $metadata.name)) }}
{{- if not (hasPrefix "Cluster" .object.kind) }}
{{- $_ := set $metadata "namespace" .namespace }}
{{- end }}
{{- with .object.roleRef }}
{{- $_ := set . "name" (include "quorate.name" (dict "root" $.root "name" .name)) }}
{{- end }}
{{- range $subject := .object.subjects }}
{{- $_ := set $subject "namespace" $.operator }}
{{- if eq $subject.name "quorate-controller-manager" }}
{{- $_ := set $subject "name" (include "quorate.name" (dict "root" $.root "name" $subject.name)) }}
{{- end }}
{{- end }}
---
{{ toYaml .object }}
{{- end }}

{{- /*
quorate.metricsBinding renders the ClusterRoleBinding name, which lets an account in a namespace read the metrics.
*/ -}}
{{- define "quorate.metricsBinding" }}
{{- $role := dict "apiGroup" "rbac.authorization.k8s.io" "kind" "ClusterRole" "name" "quorate-metrics-reader" }}
{{- $binding := dict "apiVersion" "rbac.authorization.k8s.io/v1" "kind" "ClusterRoleBinding" "roleRef" $role }}
{{- $_ := set $binding "metadata" (dict "name" .name) }}
{{- $_ := set $binding "subjects" (list (dict "kind" "ServiceAccount" "name" .account)) }}
{{- include "quorate.object" (dict "root" .root "object" $binding "operator" .namespace) }}
{{- end }}
