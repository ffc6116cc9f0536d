# Prometheus for the nodes of compose.yaml. It reads /metrics on the operators' listener with the metrics token, which grants nothing
# else. It sends one token to all nodes, so give them the same PLACED_METRICS_TOKEN. Without that variable, a node keeps
# a token of its own in the file metrics-token in its data directory.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: placed
    authorization:
      credentials_file: /run/secrets/metrics-token
    static_configs:
      - targets: ["placed-1:8081", "placed-2:8081", "placed-3:8081"]
