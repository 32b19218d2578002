{{- /*
etcd-cluster.fullname is the name of the EtcdCluster. It is never shortened, because two releases could then share it.
*/ -}}
{{- define "etcd-cluster.fullname" }}
{{- $name := .Values.nameOverride | default .Chart.Name | lower }}
{{- $name = contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name) }}
{{- $name = tpl (.Values.fullnameOverride | default $name) . }}
{{- if gt (len $name) 45 }}
{{- fail (printf "the cluster's name %s has more than 45 characters: set fullnameOverride" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{- /*
etcd-cluster.url is the URL of the client Service. A parent chart passes its .Subcharts.ALIAS as the context.
*/ -}}
{{- define "etcd-cluster.url" }}
{{- $plain := eq (dig "spec" "tls" "mode" "" .Values.cluster) "Disabled" }}
{{- $plain = or $plain (dig "spec" "tls" "plainClients" false .Values.cluster) }}
{{- ternary "http" "https" $plain }}://{{ include "etcd-cluster.fullname" . }}-client.{{ .Release.Namespace }}.svc:2379
{{- end }}

{{- /*
etcd-cluster.object renders one object.
values: its name, namespace, labels, annotations and spec. name, spec: what those default to.
*/ -}}
{{- define "etcd-cluster.object" }}
{{- $root := .root }}
{{- $release := dict
  "app.kubernetes.io/name" $root.Chart.Name
  "app.kubernetes.io/instance" $root.Release.Name
  "app.kubernetes.io/managed-by" $root.Release.Service
  "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_.") }}
{{- $metadata := dict
  "name" (.values.name | default .name)
  "namespace" (.values.namespace | default $root.Release.Namespace)
  "labels" (merge (dict) (.values.labels | default dict) ($root.Values.commonLabels | default dict) $release) }}
{{- with merge (dict) (.values.annotations | default dict) ($root.Values.commonAnnotations | default dict) }}
{{- $_ := set $metadata "annotations" . }}
{{- end }}
{{- $spec := merge (deepCopy (.values.spec | default dict)) .spec }}
---
{{ tpl (toYaml (dict "apiVersion" "quorate.dev/v1alpha1" "kind" .kind "metadata" $metadata "spec" $spec)) $root }}
{{- end }}
