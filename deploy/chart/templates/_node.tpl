{{/*
The name of the main Service, and the prefix of the other objects' names. It is the release's name if Kubernetes accepts that:
a Service's name starts with a letter and has no dots, and a StatefulSet's has at most 52 characters.
*/}}
{{- define "name" }}
{{- $name := .Release.Name }}
{{- $fits := or .Values.nats.url (le (len $name) 47) }}
{{- if and $fits (or (regexMatch "^[a-z][^.]*$" $name) (lookup "v1" "Service" .Release.Namespace $name)) }}{{ $name }}
{{- else }}wedsync-{{ $name | replace "." "-" | trunc 30 }}-{{ sha256sum $name | trunc 8 }}
{{- end }}
{{- end }}

{{/* Where the pods of a role run. It takes that role's values. */}}
{{- define "placement" }}
{{- range $key := list "nodeSelector" "tolerations" "affinity" }}
{{- with index $ $key }}{{ dict $key . | toYaml | nindent 6 }}{{ end }}
{{- end }}
{{- end }}

{{/* Labels for all nodes and for each role. Pod selectors use them too, so they must not change. */}}
{{- define "labels" }}{app.kubernetes.io/name: {{ quote .Release.Name }}}{{ end }}
{{- define "labels.core" }}{app.kubernetes.io/name: {{ quote .Release.Name }}, app.kubernetes.io/component: core}{{ end }}
{{- define "labels.edge" }}{app.kubernetes.io/name: {{ quote .Release.Name }}, app.kubernetes.io/component: edge}{{ end }}
{{- define "labels.worker" }}{app.kubernetes.io/name: {{ quote .Release.Name }}, app.kubernetes.io/component: worker}{{ end }}

{{/* True for a standalone node, which is not part of a cluster and serves clients itself. */}}
{{- define "alone" }}{{ if and (eq (int .Values.core.replicas) 1) (not .Values.nats.url) }}true{{ end }}{{ end }}

{{/* Pod settings shared by all nodes. */}}
{{- define "pod" -}}
enableServiceLinks: false
automountServiceAccountToken: false
# Long enough for preStop, the shutdown timeout and closing the log.
terminationGracePeriodSeconds: 60
{{- with .Values.image.pullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{/* Container settings shared by all nodes. */}}
{{- define "container" -}}
name: wedsync
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
env:
  - name: WEDSYNC_CONFIG
    value: /etc/wedsync/wedsync.yaml
  - name: WEDSYNC_NODE_NAME # a core node keeps its name across restarts
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- if not (include "alone" .) }}
  - name: POD_IP
    valueFrom: {fieldRef: {fieldPath: status.podIP}}
  - name: WEDSYNC_CLUSTER_ADVERTISE # changes on each restart; the brackets allow an IPv6 address
    value: "[$(POD_IP)]:7946"
  - name: WEDSYNC_CLUSTER_KEY
    valueFrom: {secretKeyRef: {name: {{ .Values.secret | default .Release.Name | quote }}, key: cluster-key}}
  {{- end }}
  - name: WEDSYNC_CLICKHOUSE_DSN
    valueFrom: {secretKeyRef: {name: {{ .Values.secret | default .Release.Name | quote }}, key: clickhouse-dsn, optional: true}}
  {{- if .Values.nats.url }}
  - name: WEDSYNC_LOG_PASSWORD
    valueFrom: {secretKeyRef: {name: {{ .Values.secret | default .Release.Name | quote }}, key: nats-password, optional: true}}
  - name: WEDSYNC_LOG_TOKEN
    valueFrom: {secretKeyRef: {name: {{ .Values.secret | default .Release.Name | quote }}, key: nats-token, optional: true}}
  {{- end }}
# A node does not respond until the log is open, which requires the other core nodes to be running.
startupProbe:
  httpGet: {path: /healthz, port: http}
  periodSeconds: 5
  failureThreshold: 120
livenessProbe:
  httpGet: {path: /healthz, port: http}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: http}
  periodSeconds: 5
  timeoutSeconds: 5
lifecycle:
  preStop: # gives Kubernetes time to stop routing traffic to this pod
    sleep: {seconds: 5}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: data, mountPath: /data}
  - {name: config, mountPath: /etc/wedsync, readOnly: true}
  {{- if and .Values.nats.url .Values.nats.tlsSecret }}
  - {name: nats-tls, mountPath: /etc/nats/tls, readOnly: true}
  {{- end }}
  {{- if and .Values.nats.url .Values.nats.credentialsSecret }}
  - {name: nats-credentials, mountPath: /etc/nats/credentials, readOnly: true}
  {{- end }}
{{- end }}
