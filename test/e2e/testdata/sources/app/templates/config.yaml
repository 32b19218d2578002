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
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}}
spec:
  selector:
    matchLabels: {app: application}
  template:
    metadata:
      labels: {app: application}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: application
          image: gcr.io/etcd-development/etcd:v3.6.18
          command: [etcdctl, "--endpoints={{ join "," $endpoints }}", --dial-timeout=10m, watch, settings]
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
