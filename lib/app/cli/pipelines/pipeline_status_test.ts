import assert from "node:assert/strict";
import type { PipelineStatus__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineStatus.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import { formatProblems } from "./pipeline_status.ts";

const { listedPartitions } = CLI_LIMITS;

/** The lines for one lost partition and `heldCount` held ones. */
function linesOf(heldCount: number): string[] {
  const entry = (partition: number) => {
    return { source_id: "src", partition, node_id: "2", after_offset: "0" };
  };
  const ledger = { held: Array.from({ length: heldCount }, (_, i) => entry(i)), lost: [entry(7)] };
  const status = { stage_statuses: {}, ledger } as PipelineStatus__Output;
  return formatProblems(status).join("\n").split("\n");
}

Deno.test("a long list of partitions is cut off, after the lost ones", () => {
  assert.match(linesOf(listedPartitions - 1).at(-1) ?? "", /waiting for node 2$/);
  const [, first = "", ...rest] = linesOf(listedPartitions);
  assert.match(first, /^src +7 +0 +lost with node 2/);
  assert.deepEqual([rest.length, rest.at(-1)], [
    listedPartitions,
    "… and 1 more; -o json lists all",
  ]);
});
