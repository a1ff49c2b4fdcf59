# `help log-stores` explains these options.
apiVersion: conveyor.etl/v1
kind: Sink
metadata: { name: opensearch }
spec:
  http:
    url: { env: OPENSEARCH_BULK_URL }
    headers: { Authorization: { env: OPENSEARCH_AUTHORIZATION } }
    batch: lines
    halve: true
    body:
      # A repeated request has the same indexes and ids, so OpenSearch stores its lines once.
      action: '{"create": {"_index": "containers-" + date(record.json.time, "UTC"), "_id": uuid()}}'
    response:
      items: body.items
      success: item.create.status in [201, 409]
      retry: >-
        item.create.status != 400 ||
        !item.create.error.type.matches("pars|mapp|x_content|script|timestamp|illegal_argument") ||
        item.create.error.reason.startsWith("Validation Failed")
      reason: 'item.create.error.type + ": " + item.create.error.reason'
