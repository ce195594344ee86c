# Prometheus configuration for docker-compose.yml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml, slo.yml]
scrape_configs:
  - job_name: wedsync
    static_configs:
      - targets: ["node-1:8080", "node-2:8080", "node-3:8080", "edge-1:8080", "edge-2:8080"]
    dns_sd_configs: # these names resolve only while their profile is running
      - {names: [node-4, node-5, worker-1, worker-2], type: A, port: 8080}
    relabel_configs: # use the node's name, without the port, as the instance label
      - source_labels: [__address__]
        regex: (.+):\d+
        target_label: instance
      - source_labels: [__meta_dns_name]
        regex: (.+)
        target_label: instance
