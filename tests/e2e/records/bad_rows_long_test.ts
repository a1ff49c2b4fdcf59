// What an operator sees of input that a pipeline cannot process.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const manifest = (folder: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { file: ${folder}/in.jsonl }
  steps:
    - filter: record.event_time > timestamp("2020-01-01T00:00:00Z")
    - mask: [email]
    - split: items
    - set: { gross: record.json.net * 2 }
  sink: { file: ${folder}/out.jsonl }
`;

const LINES = [
  '{"mail":null,"items":[{"net":1},{"a":1},{"b":2}]}',
  '{"items":[{"net":',
  '{"items":[{"net":3}]}',
];

Deno.test("dead letters name file and line, have their own ids, and can be corrected", () =>
  withTempDir(async (folder) => {
    await Deno.writeTextFile(join(folder, "in.jsonl"), `${LINES.join("\n")}\n{"items":[]}\n`);
    await Deno.writeTextFile(join(folder, "pipeline.yaml"), manifest(folder));
    const env = { CONVEYOR_STEPS__PATHS: folder };
    const node = await TestNode.start({ dataDir: join(folder, "data"), env });
    const run = (...args: string[]) => runProgram([...args, "--server", node.address]);
    const list = async (): Promise<{ id: string; metadata: Record<string, string> }[]> =>
      JSON.parse((await run("dead", "list", "orders", "-o", "json")).stdout).records;
    try {
      assert.equal((await run("apply", "-f", join(folder, "pipeline.yaml"))).code, 0);
      const letters = await until("three dead letters", async () => {
        const letters = await list();
        return letters.length === 3 ? letters : undefined;
      }, { everyMs: 200 });
      assert.deepEqual(letters.map(({ metadata }) => metadata.line), ["1", "1", "2"]);
      assert.match((await run("dead", "list", "orders")).stdout, /in\.jsonl:2 +source/);
      const { stdout } = await run("describe", "pipeline", "orders");
      assert.match(stdout, /WARNING\nmask +the field email was in no record.*mail\?/);

      const [part, other, torn] = letters.map(({ id }) => id) as [string, string, string];
      const refused = await run("dead", "discard", "orders", part.replace(/#.*/, ""));
      assert.deepEqual([refused.code, refused.stderr.split("each one: ")[1]?.trim()], [
        1,
        `${part}, ${other}`,
      ]);
      assert.equal((await run("dead", "discard", "orders", part)).stdout, "1 record discarded\n");
      assert.equal((await run("dead", "replay", "orders", torn)).code, 1);

      const corrected = join(folder, "corrected.jsonl");
      await Deno.writeTextFile(
        corrected,
        JSON.stringify({ id: torn, payload: { items: [{ net: 2 }] } }),
      );
      assert.equal((await run("dead", "replay", "orders", "--from", corrected)).code, 0);
      assert.deepEqual((await list()).map(({ id }) => id), [other]);
      const written = (await Deno.readTextFile(join(folder, "out.jsonl"))).trim().split("\n");
      assert.deepEqual(written.map((line) => JSON.parse(line).gross), [2, 6, 4]);
    } finally {
      await node.crash();
    }
  }));
