# Prometheus for the nodes of compose.yaml. It reads /metrics on the operators' listener with the metrics token, which grants nothing
# else. Without compose, copy the token from the file metrics-token in the node's data directory.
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
