{{- $name := printf "%s-etcd" .Release.Name }}
{{- $domain := printf "%s.svc.cluster.local" .Release.Namespace }}
{{- $selector := dict "app.kubernetes.io/name" "etcd" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict "helm.sh/chart" (print "etcd-" .Values.version)) $selector }}
{{- $peers := list }}
{{- range until (int .Values.replicaCount) }}
{{-   $peers = append $peers (printf "%s-%d=http://%s-%d.%s-headless.%s:2380" $name . $name . $name $domain) }}
{{- end }}
{{- range list $name (print $name "-headless") }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ . }}
  labels: {{ toJson $labels }}
spec:
  {{- if ne . $name }}
  clusterIP: None
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{ toJson $selector }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  updateStrategy: {{ toJson .Values.updateStrategy }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
      {{- if .Values.policies }}
      # The real checksum changes with the first upgrade, which therefore restarts the Pods.
      annotations: {checksum/token-secret: {{ .Release.IsInstall | quote }}}
      {{- end }}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: etcd
          image: {{ .Values.image }}
          env:
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_NAME, value: $(MY_POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - name: ETCD_ADVERTISE_CLIENT_URLS
              value: http://$(MY_POD_NAME).{{ $name }}-headless.{{ $domain }}:2379,http://{{ $name }}.{{ $domain }}:2379
            - name: ETCD_INITIAL_ADVERTISE_PEER_URLS
              value: http://$(MY_POD_NAME).{{ $name }}-headless.{{ $domain }}:2380
            - {name: ETCD_INITIAL_CLUSTER, value: {{ join "," $peers | quote }}}
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          livenessProbe:
            httpGet: {path: {{ .Values.livenessPath }}, port: client}
            initialDelaySeconds: 60
            periodSeconds: 30
            timeoutSeconds: 10
            failureThreshold: 5
          readinessProbe:
            httpGet: {path: /health, port: client}
            initialDelaySeconds: {{ .Values.readinessProbe.initialDelaySeconds }}
            periodSeconds: {{ .Values.readinessProbe.periodSeconds }}
            timeoutSeconds: 5
            failureThreshold: 5
          {{- if .Values.removeMemberOnContainerTermination }}
          lifecycle: {preStop: {exec: {command: [/opt/bitnami/scripts/etcd/prestop.sh]}}}
          {{- end }}
          volumeMounts: [{name: data, mountPath: /bitnami/etcd}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
{{- if .Values.policies }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ $name }}}
spec:
  podSelector: {matchLabels: {{ toJson $selector }}}
  policyTypes: [Ingress, Egress]
  egress: [{}]
  ingress: [{ports: [{port: 2379}, {port: 2380}]}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $name }}}
spec:
  minAvailable: 51%
  selector: {matchLabels: {{ toJson $selector }}}
{{- end }}
{{- if .Values.preUpgradeJob.enabled }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-pre-upgrade
  annotations: {helm.sh/hook: pre-upgrade}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - {name: hook, image: {{ .Values.image | quote }}, command: [/opt/bitnami/scripts/etcd/preupgrade.sh]}
{{- end }}
