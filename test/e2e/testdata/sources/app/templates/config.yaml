{{- $etcd := printf "%s-etcd" .Release.Name }}
{{- $domain := printf "%s.svc.cluster.local:2379" .Release.Namespace }}
{{- $endpoints := list }}
{{- if eq .Values.application "apisix" }}
{{-   $endpoints = ternary (list (printf "http://%s.%s" $etcd $domain)) .Values.externalEtcd.host .Values.etcd.enabled }}
{{- else if .Values.externalEtcd.enabled }}
{{-   $endpoints = .Values.externalEtcd.endpoints }}
{{- else }}
{{-   range until (int .Values.etcd.replicaCount) }}
{{-     $endpoints = append $endpoints (printf "%s-%d.%s-headless.%s" $etcd . $etcd $domain) }}
{{-   end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: client-settings
  annotations: {note: {{ .Values.note | quote }}}
data:
  endpoints: {{ join "," $endpoints | quote }}
  {{- if and (eq .Values.application "apisix") (not .Values.etcd.enabled) .Values.externalEtcd.user }}
  user: {{ .Values.externalEtcd.user }}
  {{- end }}
