{{- if and .Values.nats.url (not .Values.worker.replicas) }}
{{- fail "nats.url replaces the core nodes, so no node would call vendors; set worker.replicas to 1 or more" }}
{{- end }}
{{- if and (include "alone" .) .Values.worker.replicas }}
{{- fail "workers need a cluster; set core.replicas to 3 or 5, set nats.url, or set worker.replicas to 0" }}
{{- end }}
{{- if .Values.worker.replicas }}
{{- $servesClients := and .Values.nats.url (not .Values.edge.replicas) }}
{{- include "stateless" (dict "root" . "component" "worker" "roles" (empty $servesClients | ternary "worker" "worker,edge")) }}
{{- end }}
{{- if .Values.nats.url }}
---
# Without core nodes, the nodes find each other through the addresses of the workers, even before those are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "name" . }}-worker
  labels: {{ include "labels.worker" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "labels.worker" . }}
  ports:
    - {name: gossip, port: 7946}
    - {name: gossip-udp, port: 7946, protocol: UDP}
{{- end }}
