import { Buffer, isUtf8 } from "node:buffer";
import { parseForExpression } from "../expressions/payload_json.ts";
import type { ConditionRecord } from "../expressions/record.ts";
import {
  type Condition,
  type Edge,
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  type Stage,
  STAGE_DEFAULTS,
  type StageType,
} from "./spec.ts";

export function stage(id: string, stageType: StageType, rest: Partial<Stage> = {}): Stage {
  return {
    id,
    name: "",
    stageType,
    selector: {
      serviceName: `${id}-service`,
      groupId: "",
      labels: new Map(),
      loadBalance: "round_robin",
    },
    routingRules: [],
    parallelism: 0,
    config: new Map(),
    endpoint: undefined,
    ...STAGE_DEFAULTS,
    ...rest,
  };
}

export function edge(fromStage: string, toStage: string, condition?: Condition): Edge {
  return { fromStage, toStage, condition };
}

/** A valid pipeline with the stages in, mask and out. */
export function pipeline(rest: Partial<PipelineSpec> = {}): PipelineSpec {
  return {
    id: "orders",
    name: "Orders",
    description: "",
    stages: [stage("in", "source"), stage("mask", "transform"), stage("out", "sink")],
    edges: [edge("in", "mask"), edge("mask", "out")],
    enabled: true,
    metadata: new Map(),
    deadLetter: undefined,
    ...PIPELINE_DEFAULTS,
    ...rest,
  };
}

/** An order with the payload `json`; a string is used as it is. */
export function record(json: unknown = {}, rest: Partial<ConditionRecord> = {}): ConditionRecord {
  const text = typeof json === "string" ? json : JSON.stringify(json);
  const { payload = new TextEncoder().encode(text) } = rest;
  return {
    get json() {
      return parseForExpression(isUtf8(payload) ? Buffer.from(payload).toString() : undefined);
    },
    payloadSize: payload.length,
    sourceId: "shop",
    partition: 3,
    sequenceNumber: 2n ** 64n - 1n,
    recordType: "order.created",
    key: Uint8Array.of(1, 2),
    payload,
    metadata: new Map([["region", "eu-west"], ["tier", "gold"]]),
    eventTime: { seconds: 1_700_000_000n, nanos: 5 },
    ...rest,
  };
}
