// Records of a built-in source that a release has stored with their types, and whose input is gone.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import { PROTOS, type TestNode } from "../support/nodes.ts";
import { until } from "../support/until.ts";
import { runIn } from "./release.ts";

const { admin } = PROTOS;

/** In the folder of a release. Those before 0.5.0 have none. */
export const TYPED_ARCHIVE = "typed.tar.gz";

const PIPELINE = { pipeline_id: "prices" };
const SINK = { ...PIPELINE, stage_id: "sink" };

/** Without its type, `price` would become a column of integers. Each `kind` gets its own table. */
async function apply(node: TestNode, program: Program, nulls: string): Promise<void> {
  const manifest = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: prices }
spec:
  source: { file: { path: prices.csv, types: { price: double } } }
  steps:
    - parse: { count: { format: number, nulls: [${nulls}] } }
  sink: { sqlite: { path: prices.db, table: "\${record.json.kind}", create: true } }
`;
  await Deno.writeTextFile(join(program.cwd, "prices.yaml"), manifest);
  const server = `--server=${node.address}`;
  const { code, stderr } = await runIn(program, "apply", "-f", "prices.yaml", server);
  assert.equal(code, 0, stderr);
}

async function untilLedgerHas(node: TestNode, waiting: number, dead: number): Promise<void> {
  await until(`${waiting} records wait, and ${dead} are dead`, async () => {
    const ledger = (await node.call(admin.GetPipeline, PIPELINE)).status?.ledger;
    return ledger?.waiting === String(waiting) && ledger.dead === String(dead) || undefined;
  });
}

export async function fillTypedRecords(node: TestNode, program: Program): Promise<void> {
  await apply(node, program, "none");
  const input = join(program.cwd, "prices.csv");
  await Deno.writeTextFile(input, "kind,price,count\ndead,2,many\n");
  await untilLedgerHas(node, 0, 1);
  await node.call(admin.PausePipeline, SINK);
  await Deno.writeTextFile(input, "waiting,1,10\nwaiting,3,30\n", { append: true });
  await untilLedgerHas(node, 2, 1);
  await Deno.remove(input);
}

export async function checkTypedRecords(node: TestNode, program: Program): Promise<void> {
  await untilLedgerHas(node, 2, 1);
  await apply(node, program, "many");
  await node.call(admin.ResumePipeline, SINK);
  await node.call(admin.ReplayDeadRecords, PIPELINE);
  await untilLedgerHas(node, 0, 0);
  using database = new DatabaseSync(join(program.cwd, "prices.db"), { timeout: 10_000 });
  const rowsOf = (table: string) =>
    database.prepare(`select price, typeof(price), count from ${table}`).all().map(Object.values);
  assert.deepEqual(rowsOf("waiting"), [[1, "real", 10], [3, "real", 30]]);
  assert.deepEqual(rowsOf("dead"), [[2, "real", null]]);
}
