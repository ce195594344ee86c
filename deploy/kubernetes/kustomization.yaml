# Three core nodes and two edge nodes, rendered from the Helm chart in deploy/chart. Create the Secret first:
#   kubectl create secret generic wedsync --from-literal=cluster-key="$(openssl rand -base64 32)" \
#     --from-literal=clickhouse-dsn=clickhouse://user:password@clickhouse:9000/wedsync
#   kubectl apply -k deploy/kubernetes
# Without clickhouse-dsn, records wait in the log. Use an overlay to change the image, namespace or size.
# After changing the configuration: kubectl rollout restart statefulset/wedsync-core deployment/wedsync-edge
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - wedsync.yaml
