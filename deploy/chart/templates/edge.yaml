{{- $edges := and (not (include "alone" .)) .Values.edge.replicas }}
{{- if $edges -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-edge
  labels: {{ include "labels.edge" . }}
spec:
  replicas: {{ .Values.edge.replicas }} # scale with the number of clients
  minReadySeconds: 5
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{ include "labels.edge" . }}
  template:
    metadata:
      labels: {{ include "labels.edge" . }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      {{- include "pod" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {{ include "labels.edge" . }}}
      containers:
        - {{- include "container" . | nindent 10 }}
          args: [serve, --roles, edge]
          ports:
            - {name: http, containerPort: 8080}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
          resources: {{ toJson .Values.edge.resources }}
      volumes:
        - name: data # contains only keys, which are also stored in the log
          emptyDir: {}
        - name: config
          configMap: {name: {{ .Release.Name }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-edge
  labels: {{ include "labels.edge" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "labels.edge" . }}
---
{{ end -}}
# The entry point for clients, publishers and vendor webhooks. Put an Ingress with TLS in front of it.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "labels.edge" . }}
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {{ if $edges }}{{ include "labels.edge" . }}{{ else }}{{ include "labels.core" . }}{{ end }}
  ports:
    - {name: http, port: 80, targetPort: http}
