{{- $name := include "name" . }}
{{- $config := dict }}
{{- $nats := .Values.nats }}
{{- if and $nats.clientCertificate (not $nats.tlsSecret) }}
{{- fail "nats.clientCertificate needs the Secret with tls.crt and tls.key; set nats.tlsSecret" }}
{{- end }}
{{- if $nats.url }}
{{- $log := dict "url" $nats.url }}
{{- with $nats.user }}{{ $_ := set $log "user" . }}{{ end }}
{{- if $nats.credentialsSecret }}{{ $_ := set $log "credentials" "/etc/nats/credentials/nats.creds" }}{{ end }}
{{- if $nats.tlsSecret }}{{ $_ := set $log "tls" (dict "ca" "/etc/nats/tls/ca.crt") }}{{ end }}
{{- if $nats.clientCertificate }}{{ $_ := merge $log.tls (dict "cert" "/etc/nats/tls/tls.crt" "key" "/etc/nats/tls/tls.key") }}{{ end }}
{{- $config = dict "log" $log "cluster" (dict "bind" "0.0.0.0:7946" "join" (list (printf "%s-worker:7946" $name))) }}
{{- else if not (include "alone" .) }}
{{- $join := list }}
{{- range until (int .Values.core.replicas) }}
{{- $join = append $join (printf "%s-core-%d.%s-core:7946" $name . $name) }}
{{- end }}
{{- $config = dict "cluster" (dict "bind" "0.0.0.0:7946" "join" $join) }}
{{- end }}
{{- $config = mustMergeOverwrite $config .Values.config }}
{{- include "checkUpgrade" (dict "root" . "config" $config) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "name" . | quote }}
  labels: {{ include "labels" . }}
data:
  wedsync.yaml: |
    {{- toYaml $config | nindent 4 }}
