// Valid requests, which tests change field by field.

import type { PipelineConfig } from "../../proto/gen/conveyor_etl/router/PipelineConfig.ts";
import type { RegisterRequest } from "../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";

/** Returns a registration with all fields set. Its lease lasts longer than any test. */
export function registerRequest(serviceId: string): RegisterRequest {
  return {
    identity: {
      service_id: serviceId,
      service_type: "SERVICE_TYPE_TRANSFORM",
      name: "orders-transform",
      version: "1.2.3",
      capabilities: ["json", "avro"],
      group_id: "orders",
    },
    endpoint: { host: "10.0.3.17", port: 8080, use_tls: true },
    metadata: {
      labels: { zone: "a", tier: "gold" },
      record_types_handled: ["order.created"],
      max_concurrent_requests: 16,
      weight: 3,
    },
    heartbeat_interval: { seconds: 500, nanos: 500_000_000 },
    sidecar_id: "sidecar-1",
  };
}

/** Returns a disabled pipeline `in` → `mask` → `out` with all fields set. */
export function pipelineConfig(id: string): PipelineConfig {
  const selector = (service_name: string) => ({
    service_name,
    group_id: "orders",
    labels: { zone: "a" },
    load_balance: "LOAD_BALANCE_CONSISTENT_HASH" as const,
  });
  return {
    id,
    name: "Orders",
    description: "from shops to the lake",
    stages: [
      {
        id: "in",
        name: "In",
        stage_type: "STAGE_TYPE_SOURCE",
        service_selector: selector("shop"),
        routing_rules: [{
          name: "vip",
          condition: {
            and: {
              conditions: [
                { record_type: "order.created" },
                { not: { condition: { metadata_match: { key: "tier", pattern: "^b" } } } },
                { or: { conditions: [{ always: "" }] } },
              ],
            },
          },
          target_stages: ["out"],
          priority: 4_294_967_295,
        }],
        parallelism: 4,
        config: { topic: "orders" },
        endpoint: null,
        builtin: "",
        ordering: "ORDERING_PARTITION",
        batch: { max_records: 0, max_wait_ms: "0" },
        max_records_per_second: 0,
      },
      {
        id: "mask",
        name: "",
        stage_type: "STAGE_TYPE_TRANSFORM",
        service_selector: selector("masker"),
        routing_rules: [],
        parallelism: 0,
        config: { fields: '["name"]' },
        endpoint: null,
        builtin: "mask",
        ordering: "ORDERING_NONE",
        batch: { max_records: 0, max_wait_ms: "0" },
        max_records_per_second: 0,
      },
      {
        id: "out",
        name: "",
        stage_type: "STAGE_TYPE_SINK",
        service_selector: selector(""),
        routing_rules: [],
        parallelism: 0,
        config: {},
        endpoint: { host: "lake.local", port: 65_535, use_tls: true },
        builtin: "",
        ordering: "ORDERING_PARTITION",
        batch: { max_records: 10_000, max_wait_ms: "60000" },
        max_records_per_second: 1_000_000,
      },
    ],
    edges: [
      { from_stage: "in", to_stage: "mask", condition: { expression: "record.partition == 3" } },
      { from_stage: "mask", to_stage: "out", condition: null },
    ],
    enabled: false,
    metadata: { owner: "data" },
    dead_letter: {
      service_name: "dead",
      max_retries: 3,
      initial_backoff_ms: "100",
      max_backoff_ms: "30000",
      endpoint: { host: "dead.local", port: 1, use_tls: false },
      keep: true,
      builtin: "",
      config: {},
    },
    max_buffered_records: "1000000000",
    node_id: "1",
    when_full: "WHEN_FULL_PAUSE",
    alerts: null,
  };
}
