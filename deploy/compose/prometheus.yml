# Prometheus configuration for docker-compose.yml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml, slo.yml]
scrape_configs:
  - job_name: wedsync
    static_configs:
      - targets: ["node-1:8080", "node-2:8080", "node-3:8080", "edge-1:8080", "edge-2:8080"]
    relabel_configs: # use the node's name, without the port, as the instance label
      - source_labels: [__address__]
        regex: (.+):\d+
        target_label: instance
