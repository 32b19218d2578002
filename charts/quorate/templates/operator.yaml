{{- /* The objects of config/rbac and config/manager, with the values applied. */ -}}
{{- $place := dict "root" . "operator" .Release.Namespace }}
{{- $left := list }}
{{- if .Values.namespaces }}
{{- /* The RoleBindings below replace it. */}}
{{- $left = append $left "ClusterRoleBinding/quorate-manager" }}
{{- end }}
{{- if or (ne .Values.priorityClassName "system-cluster-critical") (eq .Release.Namespace "kube-system") }}
{{- /* The quota admits Pods of that PriorityClass. With another class it would only limit other workloads. */}}
{{- $left = append $left "ResourceQuota/quorate-critical-pods" }}
{{- end }}
{{- range $directory := list "rbac" "manager" }}
{{- range $path, $_ := $.Files.Glob (printf "files/%s/*.yaml" $directory) }}
{{- $object := $.Files.Get $path | fromYaml }}
{{- if eq $object.kind "Deployment" }}
{{- include "quorate.configure" (dict "root" $ "deployment" $object) }}
{{- end }}
{{- if eq $object.kind "ServiceAccount" }}
{{- with $.Values.serviceAccount.annotations }}
{{- $_ := set $object.metadata "annotations" . }}
{{- end }}
{{- end }}
{{- if not (has (printf "%s/%s" $object.kind $object.metadata.name) $left) }}
{{- include "quorate.object" (merge (dict "object" $object "namespace" $.Release.Namespace) $place) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $namespace := .Values.namespaces }}
{{- $binding := $.Files.Get "files/binding/role_binding.yaml" | fromYaml }}
{{- include "quorate.object" (merge (dict "object" $binding "namespace" $namespace) $place) }}
{{- end }}
