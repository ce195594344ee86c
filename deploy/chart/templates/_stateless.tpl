{{/* A Deployment of nodes that store nothing. It takes a dict of root, component (edge or worker) and roles. */}}
{{- define "stateless" -}}
{{- $component := .component }}
{{- $roles := .roles }}
{{- $values := index .root.Values $component }}
{{- $labels := include (print "labels." $component) .root }}
{{- with .root -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "name" . }}-{{ $component }}
  labels: {{ $labels }}
spec:
  replicas: {{ $values.replicas }} # scale with the number of {{ eq $component "edge" | ternary "clients" "vendor calls" }}
  minReadySeconds: 5
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum }}
    spec:
      {{- include "pod" . | nindent 6 }}
      {{- include "placement" $values }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {{ $labels }}}
      containers:
        - {{- include "container" . | nindent 10 }}
          args: [serve, --roles, {{ contains "," $roles | ternary (quote $roles) $roles }}]
          ports:
            - {name: http, containerPort: 8080}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
          resources: {{ toJson $values.resources }}
      volumes:
        - name: data # contains only keys, which are also stored in the log
          emptyDir: {}
        - name: config
          configMap: {name: {{ include "name" . | quote }}}
        {{- if and .Values.nats.url .Values.nats.tlsSecret }}
        - name: nats-tls
          secret: {secretName: {{ .Values.nats.tlsSecret }}}
        {{- end }}
        {{- if and .Values.nats.url .Values.nats.credentialsSecret }}
        - name: nats-credentials
          secret: {secretName: {{ .Values.nats.credentialsSecret }}}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "name" . }}-{{ $component }}
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
{{- end }}
{{- end }}
