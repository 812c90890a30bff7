# Prometheus reads /metrics at listen.https of each registrar, with a key:
#   e164ctl key add prometheus --role reader
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: e164d  # alerts.yml knows this name
    scheme: https
    basic_auth: {username: prometheus, password: THE-SECRET-OF-THAT-KEY}
    static_configs:
      - targets: [r1.example.net, r2.example.net, r3.example.net]
  - job_name: e164-notify  # the address of its option --metrics
    static_configs:
      - targets: ["r1.example.net:9164"]
  # A carrier's stock by the label my-area, with a key that may read its numbers.
  # Each scrape reads them all, so ask one registrar, and not often.
  # - job_name: e164d-stock
  #   scheme: https
  #   scrape_interval: 15m
  #   scrape_timeout: 1m
  #   metrics_path: /v1/reports/utilization
  #   params: {by: [my-area], format: [prometheus]}
  #   basic_auth: {username: stock, password: THE-SECRET-OF-THAT-KEY}
  #   static_configs:
  #     - targets: [r1.example.net]
  # e164d as a secondary serves its metrics only to its own machine, and to
  # the addresses in its allow-query.
  # - job_name: e164d-secondary  # alerts.yml knows this name
  #   static_configs:
  #     - targets: ["127.0.0.1:8164"]
