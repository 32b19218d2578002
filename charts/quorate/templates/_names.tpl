{{- /*
quorate.prefix is the prefix of all object names. The limit of 36 characters leaves room for the longest Service suffix.
*/ -}}
{{- define "quorate.prefix" }}
{{- $prefix := "quorate" }}
{{- with .Values.nameOverride }}
{{- $prefix = contains . $.Release.Name | ternary $.Release.Name (printf "%s-%s" $.Release.Name .) }}
{{- end }}
{{- .Values.fullnameOverride | default $prefix | trunc 36 | trimSuffix "-" }}
{{- end }}

{{- /*
quorate.name maps an object name from config/ to its name in this release.
*/ -}}
{{- define "quorate.name" }}
{{- include "quorate.prefix" .root }}{{ trimPrefix "quorate" .name }}
{{- end }}

{{- /*
quorate.labels are the labels that identify the Helm release.
*/ -}}
{{- define "quorate.labels" }}
{{- $chart := printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- $version := .Chart.AppVersion | replace "+" "_" }}
{{- toYaml (dict
  "app.kubernetes.io/instance" .Release.Name
  "app.kubernetes.io/managed-by" .Release.Service
  "app.kubernetes.io/version" ($version | trunc 63 | trimAll "-_.")
  "helm.sh/chart" ($chart | trunc 63 | trimAll "-_.")) }}
{{- end }}
