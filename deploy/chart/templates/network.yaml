# The HTTP port is open to all sources. Only other nodes can reach the gossip and log ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "name" . | quote }}
  labels: {{ include "labels" . }}
spec:
  podSelector:
    matchLabels: {{ include "labels" . }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: http}
    - from:
        - podSelector:
            matchLabels: {{ include "labels" . }}
      ports:
        - {port: gossip}
        - {port: gossip-udp, protocol: UDP}
        - {port: log}
        - {port: log-clients}
