{{- /* These are templates because Helm never upgrades crds/. Their resource-policy annotation keeps them on uninstall. */ -}}
{{- /* The admission policies serve all releases, like the CRDs. */ -}}
{{- if .Values.crds.enabled }}
{{- range $path, $_ := .Files.Glob "files/{crds,policy}/*.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- if not $.Values.crds.keep }}
{{- $_ := unset $crd.metadata.annotations "helm.sh/resource-policy" }}
{{- end }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
