apiVersion: conveyor.etl/v1
kind: Pipeline
metadata:
  name: paid-orders
  labels: { team: billing }
  annotations: { description: "Paid orders without personal data" }
spec:
  source: orders
  steps: [paid-only, mask]
  sink: warehouse
  # Records that fail all retries are sent to this sink.
  dlq: { sink: dead-letters, maxRetries: 2, retryBackoff: 20ms, maxRetryBackoff: 100ms }
