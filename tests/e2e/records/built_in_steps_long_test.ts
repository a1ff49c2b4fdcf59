// A pipeline of built-in steps, without any service.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { TextLineStream } from "../../../scripts/cluster/lines.ts";
import { PROGRAM } from "../../../scripts/program.ts";
import { ROOT, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const ORDERS = 6_000;
const KILLS = 1;

const manifest = (folder: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { file: { path: ${folder}/orders.jsonl, follow: true } }
  steps:
    - filter: record.json.status != "cancelled"
    - set: { gross: record.json.net * 2 }
  sink: { file: ${folder}/paid.jsonl }
`;

/** Every tenth order is cancelled. */
function orderLines(from: number, to: number): string {
  const ids = Array.from({ length: to - from + 1 }, (_, i) => from + i);
  return ids.map((id) => {
    return `${JSON.stringify({ id, net: id, status: id % 10 === 0 ? "cancelled" : "new" })}\n`;
  }).join("");
}

/** The gross amounts that were written, by order. */
async function readPaid(folder: string): Promise<Map<number, number>> {
  const text = await Deno.readTextFile(join(folder, "paid.jsonl")).catch(() => "");
  // The last line can be incomplete after a crash.
  const lines = text.split("\n").filter((line) => line.endsWith("}"));
  return new Map(lines.map((line) => JSON.parse(line)).map(({ id, gross }) => [id, gross]));
}

Deno.test("a file passes built-in steps into another file, although the node is killed", () =>
  withTempDir(async (folder) => {
    const options = {
      dataDir: join(folder, "data"),
      env: { CONVEYOR_STEPS__PATHS: folder },
    };
    await Deno.writeTextFile(join(folder, "pipeline.yaml"), manifest(folder));
    let node = await TestNode.start(options);
    try {
      const args = ["apply", "-f", join(folder, "pipeline.yaml"), "--server", node.address];
      const { code, stderr } = await runProgram(args);
      assert.equal(code, 0, stderr);
      await until("the status says what the source waits for", async () => {
        const { stdout } = await runProgram(["get", "pipelines", "--server", node.address]);
        return /stage_blocked: stage source, .*orders\.jsonl does not exist/.test(stdout) ||
          undefined;
      }, { everyMs: 200 });
      await Deno.writeTextFile(join(folder, "orders.jsonl"), orderLines(1, ORDERS / 2));
      const count = async () => (await readPaid(folder)).size;
      let written = 0;
      for (let kill = 1; kill <= KILLS; kill++) {
        await until("more orders are written", async () => await count() > written || undefined);
        await node.crash();
        written = await count();
        const from = ORDERS / 2 + (kill - 1) * ORDERS / 2 / KILLS + 1;
        const lines = orderLines(from, from + ORDERS / 2 / KILLS - 1);
        await Deno.writeTextFile(join(folder, "orders.jsonl"), lines, { append: true });
        node = await TestNode.start(options);
      }
      const expected = Array.from({ length: ORDERS }, (_, i) => i + 1).filter((id) =>
        id % 10 !== 0
      );
      await until(
        "all orders are written",
        async () => await count() === expected.length || undefined,
      );
      const paid = await readPaid(folder);
      assert.deepEqual([...paid.keys()].sort((a, b) => a - b), expected);
      assert.ok([...paid].every(([id, gross]) => gross === 2 * id));

      // After a reset, the source reads the file again by itself.
      const path = join(folder, "paid.jsonl");
      const countLines = async () => (await Deno.readTextFile(path)).split("\n").length;
      const before = await countLines();
      const reset = ["offsets", "reset", "orders/source", "--to", "0", "--server", node.address];
      await until("the offset is reset", async () => {
        return (await runProgram(reset)).code === 0 || undefined;
      });
      await until("all orders are written again", async () => {
        return await countLines() >= before + expected.length || undefined;
      });
    } finally {
      await node.crash();
    }
  }));

Deno.test("a pipeline with an unknown step or an invalid option is refused", () =>
  withTempDir(async (folder) => {
    const path = join(folder, "pipeline.yaml");
    await Deno.writeTextFile(path, manifest(folder).replace("- filter:", "- fliter:"));
    const { code, stderr } = await runProgram(["validate", "-f", path]);
    assert.equal(code, 1);
    assert.match(
      stderr,
      /spec\.steps\[0\]\.fliter: unknown built-in transform "fliter"; did you mean/,
    );
  }));

Deno.test("quickstart prints the records of its pipelines, and keeps changes of them", () =>
  withTempDir(async (folder) => {
    const program = PROGRAM.command.map((word) => word === "main.ts" ? join(ROOT, word) : word);
    const addresses = ["--listen-addr", "--raft-addr", "--http-addr"].map((it) =>
      `${it}=127.0.0.1:0`
    );
    for (const name of ["net", "price"]) {
      const child = new Deno.Command(program[0] ?? "", {
        args: [...program.slice(1), "quickstart", ...addresses],
        cwd: folder,
        stdout: "piped",
        stderr: "null",
      }).spawn();
      const reader = child.stdout.pipeThrough(new TextLineStream()).getReader();
      const lines: string[] = [];
      while (!lines.some((line) => line.startsWith("{") && line.includes(`"${name}"`))) {
        const { value, done } = await reader.read();
        if (done) assert.fail(`no record with ${name}:\n${lines.join("\n")}`);
        lines.push(value);
      }
      child.kill("SIGTERM");
      while (!(await reader.read()).done);
      assert.equal((await child.status).code, 0);
      const path = join(folder, "quickstart/pipelines/orders.yaml");
      const text = await Deno.readTextFile(path);
      await Deno.writeTextFile(path, text.replaceAll("net", "price"));
    }
  }));
