# Prometheus reads /metrics of the e164-web beside each registrar.
# doc/monitoring.md tells how to set that up.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: e164d  # alerts.yml knows this name
    scheme: https
    static_configs:
      - targets: [r1.example.net, r2.example.net, r3.example.net]
