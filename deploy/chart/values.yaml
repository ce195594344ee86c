# Name of a Secret that you create before installing. Defaults to the Helm release name. It contains cluster-key
# (from "wedsync cluster-keys new") and, optionally, clickhouse-dsn. Without clickhouse-dsn, records wait in the log.
secret: ""

image:
  repository: wedsync/wedsync
  tag: "" # defaults to the chart's appVersion
  pullSecrets: [] # for example [{name: registry}]

# Node settings; "wedsync config example" lists them all. A change triggers a rolling restart.
config:
  logging:
    format: json

# Core nodes store the log and call vendors.
core:
  replicas: 3 # 1, 3 or 5; a single node runs standalone, without a cluster-key or edge nodes
  separateMachines: true # keeps the log's replicas on different machines; set to false only for testing
  storage: 40Gi # per node; must be larger than log.maxStore
  storageClass: "" # defaults to the cluster's default storage class
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 2Gi}

# Edge nodes only serve clients, so scale them with the number of clients. With 0 replicas, core nodes serve clients.
edge:
  replicas: 2
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 2Gi}
