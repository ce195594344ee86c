{{- $edges := and (not (include "alone" .)) .Values.edge.replicas }}
{{- if $edges }}
{{- include "stateless" (dict "root" . "component" "edge" "roles" "edge") }}
---
{{ end -}}
# The entry point for clients, publishers and vendor webhooks. Put an Ingress with TLS in front of it.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "name" . | quote }}
  labels: {{ include "labels.edge" . }}
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {{ if $edges }}{{ include "labels.edge" . }}{{ else if .Values.nats.url }}{{ include "labels.worker" . }}{{ else }}{{ include "labels.core" . }}{{ end }}
  ports:
    - {name: http, port: 80, targetPort: http}
