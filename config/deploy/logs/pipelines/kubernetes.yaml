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
      multiline: traces
  steps:
    - set:
        host: { env: LOG_HOST }
        # Only Docker gives labels. OpenSearch reads a dot in a field's name as nesting, and would refuse some.
        container.labels: record.json.container.?labels.orValue({}).transformList(name, value, name + "=" + value)
        # OpenSearch refuses a document in which a value of `fields` has 32 KiB or more.
        fields: >-
          record.json.message.startsWith("{") && size(bytes(record.json.message)) < 32000
          ? record.json.message : null
    - parse: { fields: { format: json, otherwise: keep } }
    - set:
        # OpenSearch refuses text here, and a name that occurs twice; transformKeys keeps its last value.
        fields: "type(record.json.fields) == map ? record.json.fields.transformKeys(name, name) : null"
  sink: opensearch
