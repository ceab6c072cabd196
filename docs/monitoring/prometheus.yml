# Example Prometheus configuration that scrapes three servers and loads the alert rules from the same directory.
# Replace the addresses below with the host and Actuator port of each of your instances.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: submarine-cluster
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["10.0.0.1:8080", "10.0.0.2:8080", "10.0.0.3:8080"]
