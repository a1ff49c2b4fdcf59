apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: logs }
spec:
  source:
    file:
      # The folders are NAMESPACE_POD_UID/CONTAINER.
      path: /var/log/pods/*/*/*.log
      exclude: [/var/log/pods/*/conveyor-logs/*.log]
      format: container
      follow: true
  steps:
    - set:
        host: { env: LOG_HOST }
  sink: opensearch
