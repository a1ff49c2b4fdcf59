# Scrape job for the voters and workers in kubernetes/, for a Prometheus in the same Kubernetes cluster
# that may list and watch pods. `help kubernetes` creates the two files.
scrape_configs:
  # alerts.yaml expects a name that starts with `conveyor`.
  - job_name: conveyor
    scheme: https
    authorization: { credentials_file: /etc/prometheus/conveyor/token }
    tls_config:
      ca_file: /etc/prometheus/conveyor/ca.crt
      # Prometheus connects to the addresses of pods, which are in no certificate.
      server_name: conveyor-http
    kubernetes_sd_configs:
      # With several installations, give each its own job with `namespaces: { names: [NAME] }`.
      - role: pod
        selectors:
          - role: pod
            label: app.kubernetes.io/name in (conveyor-etl-router, conveyor-worker)
    relabel_configs:
      - { source_labels: [__meta_kubernetes_pod_container_port_name], regex: http, action: keep }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: instance }
