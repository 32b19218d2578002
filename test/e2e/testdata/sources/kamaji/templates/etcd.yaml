{{- $selector := toJson (dict "app.kubernetes.io/name" "kamaji-etcd" "app.kubernetes.io/instance" .Release.Name) }}
{{- $domain := printf "kamaji-etcd.%s.svc.cluster.local" .Release.Namespace }}
{{- $peers := list }}
{{- range until 3 }}
{{-   $peers = append $peers (printf "kamaji-etcd-%d=https://kamaji-etcd-%d.%s:2380" . . $domain) }}
{{- end }}
{{- if index .Values "kamaji-etcd" "deploy" }}
{{- $issued := (lookup "v1" "Secret" .Release.Namespace "kamaji-etcd-certs").data }}
# As in the real chart, the CA belongs to the release, and no Pod mounts it.
apiVersion: v1
kind: Secret
metadata: {name: kamaji-etcd-ca}
data: {tls.crt: {{ index $issued "ca.crt" }}, tls.key: {{ index $issued "ca.key" }}}
---
apiVersion: example.com/v1
kind: DataStore
metadata:
  name: default
  annotations: {note: {{ quote .Values.note }}}
spec:
  tlsConfig:
    certificateAuthority:
      certificate: {secretReference: {name: kamaji-etcd-ca, keyPath: tls.crt}}
      privateKey: {secretReference: {name: kamaji-etcd-ca, keyPath: tls.key}}
---
apiVersion: v1
kind: Service
metadata: {name: kamaji-etcd-client}
spec:
  selector: {{ $selector }}
  ports: [{name: client, port: 2379}, {name: metrics, port: 2381}]
---
apiVersion: v1
kind: Service
metadata: {name: kamaji-etcd}
spec:
  clusterIP: None
  selector: {{ $selector }}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kamaji-etcd}
spec:
  replicas: 3
  serviceName: kamaji-etcd
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      labels: {{ $selector }}
    spec:
      volumes: [{name: certs, secret: {secretName: kamaji-etcd-certs}}]
      securityContext: {runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      # There is no readiness probe, so a fenced member that starts again would get clients at once.
      containers:
        - name: etcd
          image: {{ .Values.image }}
          command:
            - etcd
            - --name=$(POD_NAME)
            - --data-dir=/var/run/etcd
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(POD_NAME).{{ $domain }}:2379
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD_NAME).{{ $domain }}:2380
            - --initial-cluster={{ join "," $peers }}
            - --client-cert-auth=true
            - --trusted-ca-file=/etc/etcd/pki/ca.crt
            - --cert-file=/etc/etcd/pki/server.pem
            - --key-file=/etc/etcd/pki/server-key.pem
            - --peer-client-cert-auth=true
            - --peer-trusted-ca-file=/etc/etcd/pki/ca.crt
            - --peer-cert-file=/etc/etcd/pki/server.pem
            - --peer-key-file=/etc/etcd/pki/server-key.pem
          env: [{name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          livenessProbe: {httpGet: {path: /livez, port: 2381}, initialDelaySeconds: 10, timeoutSeconds: 15}
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /var/run/etcd}, {name: certs, mountPath: /etc/etcd/pki}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
{{- end }}
