import { join } from "@std/path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Pipeline } from "../../lib/api/http/api/contract.ts";
import { messageOf, MIB } from "../../lib/base/mod.ts";
import { MemoryCgroup } from "../../tests/support/memory_cgroup.ts";
import { PostingNode } from "../../tests/support/posting_node.ts";
import { TextLineStream } from "../cluster/lines.ts";
import { type Bench, format, type Rows } from "./bench.ts";
import { HEAVY_INPUTS, type HeavyInput } from "./inputs/cases.ts";
import { MissingTool } from "./support/tools.ts";
import { usageOf } from "./support/usage.ts";

const MEMORY_BYTES = 512 * MIB;
const TIMEOUT_MS = 300_000;
const WATCHER = import.meta.resolve("./inputs/watch_holds.ts");

export const inputs: Bench = {
  name: "inputs",
  title: "heavy inputs on a node with 512 MiB: longest CPU time without an answer to /livez",
  run: () => measureAll(HEAVY_INPUTS),
};

export const singleInputs: readonly Bench[] = HEAVY_INPUTS.map((input) => ({
  name: `inputs:${input.name}`,
  title: input.title,
  run: () => measureAll([input]),
}));

async function measureAll(all: readonly HeavyInput[]): Promise<Rows> {
  const rows = [["input", "outcome", "hold ms", "CPU s", "peak MiB"]];
  for (const input of all) {
    const group = await MemoryCgroup.make(MEMORY_BYTES).catch((error: unknown) => {
      throw new MissingTool(`needs a memory cgroup: ${messageOf(error)}`);
    });
    await PostingNode.run({ commandPrefix: group.under }, async (node) => {
      rows.push([input.title, ...await measure(node, input)]);
    }).finally(() => group.remove());
  }
  return rows;
}

async function measure(node: PostingNode, input: HeavyInput): Promise<string[]> {
  const { process } = node.node;
  const before = usageOf(process.pid);
  const { http } = await process.event("serving");
  await using watcher = new Deno.Command(Deno.execPath(), {
    args: ["run", "--allow-all", WATCHER, `${process.pid}`, `http://${http}/livez`],
    stdin: "piped",
    stdout: "piped",
  }).spawn();
  const lines = watcher.stdout
    .pipeThrough(new TextLineStream()).values();
  await lines.next();
  const outcome = await deliver(node, input).catch(async (error: unknown) => {
    await Promise.race([process.exited, sleep(2_000)]);
    if (process.isRunning) throw error;
    return "NODE DIED";
  });
  await watcher.stdin.close();
  const holdMs = Number((await lines.next()).value);
  const { cpuSeconds, peakBytes } = usageOf(process.pid);
  return [
    outcome,
    format(holdMs),
    format(cpuSeconds - before.cpuSeconds, 1),
    format(peakBytes / MIB),
  ];
}

/** Returns what has become of the records. */
async function deliver(node: PostingNode, input: HeavyInput): Promise<string> {
  const body = await new Response(input.body()).bytes();
  const path = join(node.folder, "in.jsonl");
  const table = join(node.folder, "table.csv");
  await Deno.writeFile(path, body);
  await Deno.writeTextFile(table, input.table?.() ?? "");
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(body),
  );
  const places = { http: {}, file: { path }, poll: { url: `http://127.0.0.1:${api.addr.port}/` } };
  await node.apply({
    heavy: {
      source: { [input.source]: { ...places[input.source], ...input.options } },
      steps: input.steps?.(table) ?? [],
      sink: { file: join(node.folder, "out.jsonl") },
    },
  });
  if (input.source === "http") {
    const { status } = await node.tryPost("heavy", "", { body });
    if (status !== 200) return `status ${status}`;
  }
  for (const end = performance.now() + TIMEOUT_MS; performance.now() < end; await sleep(200)) {
    const { ledger }: Pipeline = JSON.parse((await node.request("/api/pipelines/heavy")).text);
    if (ledger.delivered === input.count) return "delivered";
    if (ledger.delivered + ledger.dead === input.count) return "dead letter";
  }
  return "UNFINISHED";
}
