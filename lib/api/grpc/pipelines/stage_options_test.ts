import assert from "node:assert/strict";
import { buildStageOptions, DEFAULT_STAGE_OPTIONS } from "../../../model/pipeline/mod.ts";
import { loadProtos } from "../rpc/protos.ts";
import { parseStageOptions, toWireOptions } from "./stage_options.ts";

Deno.test("the message Stage has a field for every option", () => {
  const { requestSerialize, requestDeserialize } = loadProtos().admin.CreatePipeline;
  const highest = buildStageOptions((field) =>
    field.kind === "enum" ? field.values.at(-1) ?? "" : field.max
  );
  const stages = [toWireOptions(highest), toWireOptions(DEFAULT_STAGE_OPTIONS), {}];
  const { config } = requestDeserialize(requestSerialize({ config: { stages } }));
  assert.deepEqual(
    config?.stages.map((stage) => parseStageOptions(stage)),
    [highest, DEFAULT_STAGE_OPTIONS, DEFAULT_STAGE_OPTIONS],
  );
});
