import { MANIFEST_STEPS } from "../../../lib/engine/catalog/mod.ts";
import { loadManifests } from "../../../lib/model/manifest/mod.ts";
import type { PipelineSpec } from "../../../lib/model/pipeline/mod.ts";
import { FILTERED_EVERY } from "./entry.ts";
import type { Plan } from "./plan.ts";

export const PIPELINE_ID = "p";
export const SOURCE_STAGE = "input";
export const SOURCE_ID = `${PIPELINE_ID}/${SOURCE_STAGE}`;

/** What edits change. Each replaces a step, but none changes the outcome of a record. */
export type Options = {
  readonly node: number;
  readonly batch: number;
  readonly withinHours: number;
  readonly sinkVersion: number;
  readonly ordering: "partition" | "none";
};

/** One sink gets whole records. With `split`, a second one gets their parts. */
export function specOf(plan: Plan, options: Options): PipelineSpec {
  const { node, batch, withinHours, sinkVersion: version, ordering } = options;
  const steps: object[] = [{ id: "filter", filter: `record.json.n % ${FILTERED_EVERY} != 0` }];
  if (plan.hasDedupe) {
    steps.push({ id: "dedupe", dedupe: { key: "record.json.key", within: `${withinHours}h` } });
  }
  const from = plan.hasDedupe ? "dedupe" : "filter";
  const sinks = [{
    id: "whole",
    from,
    ordering,
    simulated: { name: "whole", version, holds: plan.hasHolds },
  }];
  if (plan.hasSplit) {
    const set = { stream: "record.json.stream", n: "record.json.n" };
    steps.push({ id: "split", split: { field: "items", set } });
    sinks.push({
      id: "parts",
      from: "split",
      ordering,
      simulated: { name: "parts", version: 0, holds: false },
    });
  }
  const source = { id: SOURCE_STAGE, simulated: { batch } };
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name: PIPELINE_ID },
    spec: { node, source, steps, sinks, retry: { maxRetries: 0 } },
  });
  const { pipelines: [pipeline], errors } = loadManifests([{ name: "", content }], MANIFEST_STEPS);
  if (pipeline === undefined) throw new Error(JSON.stringify(errors));
  return pipeline.spec;
}
