# A scrape configuration to begin with. The health listeners are plain HTTP on loopback or a management
# network; the alerts tell services apart by `instance`, and need a job name that begins with `bailiwick`.
# List every vault, because only leaders export a jurisdiction's health. Delete the jobs that you do not need.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - bailiwick.rules.yml

scrape_configs:
  # Whether there is a leader shows here first.
  - job_name: bailiwick-vault
    scrape_interval: 5s
    static_configs:
      - targets: ["127.0.0.1:7421"]
  - job_name: bailiwick-approver
    static_configs:
      - targets: ["127.0.0.1:7431"]
  - job_name: bailiwick-edge
    scrape_interval: 5s
    static_configs:
      - targets: ["127.0.0.1:7401"]
  - job_name: bailiwick-witness
    static_configs:
      - targets: ["127.0.0.1:8081"]
  # A desk has the same default port as a vault, on another machine.
  - job_name: bailiwick-desk
    static_configs:
      - targets: ["desk-1.example.org:7421"]
  # The drill and the log monitor write files. On their machines, run Prometheus' node exporter with
  # --collector.textfile.directory=/var/lib/bailiwick-drill or /var/lib/bailiwick-monitor.
  - job_name: bailiwick-drill
    params: {"collect[]": [textfile]}
    static_configs:
      - targets: ["desk-1.example.org:9100"]
  - job_name: bailiwick-monitor
    params: {"collect[]": [textfile]}
    static_configs:
      - targets: ["monitor.example.org:9100"]
