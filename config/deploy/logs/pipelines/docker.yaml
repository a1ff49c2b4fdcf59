apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: logs }
spec:
  source:
    file:
      path: /var/lib/docker/containers/*/*-json.log
      format: container
      follow: true
  steps:
    - set:
        host: { env: LOG_HOST }
        # OpenSearch reads a dot in a field's name as nesting, and would refuse the labels of Compose:
        # com.docker.compose.project is a string, and also the start of other names.
        container.labels: record.json.container.?labels.orValue({}).transformList(name, value, name + "=" + value)
  sink: opensearch
