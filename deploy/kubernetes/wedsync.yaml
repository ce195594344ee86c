---
# Source: wedsync/templates/network.yaml
# The HTTP port is open to all sources. Only other nodes can reach the gossip and log ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "wedsync"
  labels: {app.kubernetes.io/name: "wedsync"}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: "wedsync"}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: http}
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: "wedsync"}
      ports:
        - {port: gossip}
        - {port: gossip-udp, protocol: UDP}
        - {port: log}
        - {port: log-clients}

---
# Source: wedsync/templates/core.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: wedsync-core
  labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}

---
# Source: wedsync/templates/edge.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: wedsync-edge
  labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}

---
# Source: wedsync/templates/config.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: "wedsync"
  labels: {app.kubernetes.io/name: "wedsync"}
data:
  wedsync.yaml: |
    cluster:
      bind: 0.0.0.0:7946
      join:
      - wedsync-core-0.wedsync-core:7946
      - wedsync-core-1.wedsync-core:7946
      - wedsync-core-2.wedsync-core:7946
    logging:
      format: json

---
# Source: wedsync/templates/core.yaml
# Gives the core nodes DNS names even before they are ready, because they must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: wedsync-core
  labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}
  ports:
    - {name: http, port: 8080}
    - {name: gossip, port: 7946}
    - {name: gossip-udp, port: 7946, protocol: UDP}
    - {name: log, port: 7947}
    - {name: log-clients, port: 7948}

---
# Source: wedsync/templates/edge.yaml
# The entry point for clients, publishers and vendor webhooks. Put an Ingress with TLS in front of it.
apiVersion: v1
kind: Service
metadata:
  name: "wedsync"
  labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}
spec:
  ipFamilyPolicy: PreferDualStack
  selector: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}
  ports:
    - {name: http, port: 80, targetPort: http}

---
# Source: wedsync/templates/edge.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: wedsync-edge
  labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}
spec:
  replicas: 2 # scale with the number of clients
  minReadySeconds: 5
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}
  template:
    metadata:
      labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}
      annotations:
        checksum/config: 7d1037a49b84ec5e5304c0b7ad749016e2b7a9ddd39556f2391b946462f09972
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Long enough for preStop, the shutdown timeout and closing the log.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: edge}}
      containers:
        -
          name: wedsync
          image: wedsync/wedsync:1.9.0
          env:
            - name: WEDSYNC_CONFIG
              value: /etc/wedsync/wedsync.yaml
            - name: WEDSYNC_NODE_NAME # a core node keeps its name across restarts
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: WEDSYNC_CLUSTER_ADVERTISE # changes on each restart; the brackets allow an IPv6 address
              value: "[$(POD_IP)]:7946"
            - name: WEDSYNC_CLUSTER_KEY
              valueFrom: {secretKeyRef: {name: "wedsync", key: cluster-key}}
            - name: WEDSYNC_CLICKHOUSE_DSN
              valueFrom: {secretKeyRef: {name: "wedsync", key: clickhouse-dsn, optional: true}}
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
          args: [serve, --roles, edge]
          ports:
            - {name: http, containerPort: 8080}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
          resources: {"limits":{"memory":"2Gi"},"requests":{"cpu":"250m","memory":"256Mi"}}
      volumes:
        - name: data # contains only keys, which are also stored in the log
          emptyDir: {}
        - name: config
          configMap: {name: "wedsync"}

---
# Source: wedsync/templates/core.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: wedsync-core
  labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}
spec:
  serviceName: wedsync-core
  replicas: 3 # must match the addresses in cluster.join; see docs/operate/cluster.md before you change it
  # Start the pods together: the log needs a majority of the nodes, and all of them on its first start.
  podManagementPolicy: Parallel
  minReadySeconds: 15 # lets a node catch up with the log before a rolling update continues
  selector:
    matchLabels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}
  template:
    metadata:
      labels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}
      annotations: # a configuration change restarts the nodes
        checksum/config: 7d1037a49b84ec5e5304c0b7ad749016e2b7a9ddd39556f2391b946462f09972
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Long enough for preStop, the shutdown timeout and closing the log.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/name: "wedsync", app.kubernetes.io/component: core}}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app.kubernetes.io/component: core
                app.kubernetes.io/name: wedsync
            topologyKey: kubernetes.io/hostname
      containers:
        -
          name: wedsync
          image: wedsync/wedsync:1.9.0
          env:
            - name: WEDSYNC_CONFIG
              value: /etc/wedsync/wedsync.yaml
            - name: WEDSYNC_NODE_NAME # a core node keeps its name across restarts
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: WEDSYNC_CLUSTER_ADVERTISE # changes on each restart; the brackets allow an IPv6 address
              value: "[$(POD_IP)]:7946"
            - name: WEDSYNC_CLUSTER_KEY
              valueFrom: {secretKeyRef: {name: "wedsync", key: cluster-key}}
            - name: WEDSYNC_CLICKHOUSE_DSN
              valueFrom: {secretKeyRef: {name: "wedsync", key: clickhouse-dsn, optional: true}}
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
          args: [serve]
          ports:
            - {name: http, containerPort: 8080}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: log, containerPort: 7947}
            - {name: log-clients, containerPort: 7948}
          resources: {"limits":{"memory":"2Gi"},"requests":{"cpu":"250m","memory":"512Mi"}}
      volumes:
        - name: config
          configMap: {name: "wedsync"}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 40Gi
