{{- /*
quorate.configure applies the values to the operator's Deployment. It renders nothing.
*/ -}}
{{- define "quorate.configure" }}
{{- $values := .root.Values }}
{{- $spec := .deployment.spec }}
{{- $template := $spec.template }}
{{- $pod := $template.spec }}
{{- $container := first $pod.containers }}
{{- /* Any number wins, also 0. Without leader election, a second replica would not be a standby. */}}
{{- if not (has (kindOf $values.replicas) (list "string" "invalid")) }}
{{- $_ := set $spec "replicas" $values.replicas }}
{{- else if or $values.namespaces (has "--leader-elect=false" $values.extraArgs) }}
{{- $_ := set $spec "replicas" 1 }}
{{- end }}
{{- $metadata := .deployment.metadata }}
{{- $_ := set $metadata "labels" (merge $metadata.labels $values.deploymentLabels) }}
{{- with $values.deploymentAnnotations }}
{{- $_ := set $metadata "annotations" . }}
{{- end }}
{{- /* Keep the selector labels: the selector is immutable, and the members' NetworkPolicies match them. */}}
{{- $release := include "quorate.labels" .root | fromYaml }}
{{- $_ := set $template.metadata "labels" (merge $template.metadata.labels $values.podLabels $release) }}
{{- $_ := set $template.metadata "annotations" (merge (dict) $values.podAnnotations $template.metadata.annotations) }}
{{- $_ := set $container "image" (include "quorate.image" .root) }}
{{- $_ := set $container "imagePullPolicy" $values.image.pullPolicy }}
{{- $_ := set $container "resources" $values.resources }}
{{- $_ := set $container "args" (concat $container.args (include "quorate.args" .root | fromYamlArray)) }}
{{- $_ := set $container "env" (concat $container.env $values.extraEnv) }}
{{- $_ := set $pod "nodeSelector" (merge (dict) $values.nodeSelector $pod.nodeSelector) }}
{{- $_ := set $pod "tolerations" (concat $pod.tolerations $values.tolerations) }}
{{- $_ := set $pod "serviceAccountName" (include "quorate.name" (dict "root" .root "name" $pod.serviceAccountName)) }}
{{- range $kind, $rules := $values.affinity }}
{{- $_ := set $pod.affinity $kind $rules }}
{{- end }}
{{- $_ := unset $pod "priorityClassName" }}
{{- range $field := list "imagePullSecrets" "priorityClassName" "topologySpreadConstraints" }}
{{- with index $values $field }}
{{- $_ := set $pod $field . }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
quorate.image is the operator's image. The release's digest is ignored if the tag is overridden.
*/ -}}
{{- define "quorate.image" }}
{{- $image := .Values.image }}
{{- $digest := $image.digest }}
{{- if not $image.tag }}
{{- $digest = $digest | default (index .Chart.Annotations "quorate.dev/image-digest") }}
{{- end }}
{{- printf "%s:%s" $image.repository ($image.tag | default .Chart.AppVersion) }}
{{- with $digest }}{{ printf "@%s" . }}{{ end }}
{{- end }}

{{- /*
quorate.args are the flags derived from the values, as a YAML list.
*/ -}}
{{- define "quorate.args" }}
{{- $args := list }}
{{- with .Values.namespaces }}
{{- $args = concat $args (list "--nodes=false" (printf "--namespaces=%s" (join "," .))) }}
{{- end }}
{{- with .Values.etcdImage.repository }}
{{- $args = append $args (printf "--etcd-image-repository=%s" .) }}
{{- end }}
{{- with .Values.defaultPeerAddresses }}
{{- $args = append $args (printf "--default-peer-addresses=%s" .) }}
{{- end }}
{{- $tls := .Values.metrics.tls }}
{{- with $tls.minVersion }}
{{- $args = append $args (printf "--tls-min-version=%s" .) }}
{{- end }}
{{- with $tls.cipherSuites }}
{{- if eq $tls.minVersion "VersionTLS13" }}
{{- fail "metrics.tls.cipherSuites applies only to TLS 1.2: remove it, or set metrics.tls.minVersion to VersionTLS12" }}
{{- else if not (contains "_RSA_" (join "," .)) }}
{{- fail "the metrics certificate has an RSA key: add TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 to metrics.tls.cipherSuites" }}
{{- end }}
{{- $args = append $args (printf "--tls-cipher-suites=%s" (join "," .)) }}
{{- end }}
{{- toYaml (concat $args .Values.extraArgs) }}
{{- end }}
