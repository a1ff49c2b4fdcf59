import { join } from "@std/path";
import { until } from "../../tests/support/until.ts";
import { freeAddress } from "../ports.ts";
import type { Program } from "../program.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { countLines } from "./pipelines/file_job.ts";
import { BENTO_MAPPING, expectCount, keptOf, orderOf, STEPS } from "./pipelines/job.ts";
import { startPipelineNode } from "./support/pipeline_node.ts";
import { type Post, sendPosts } from "./support/posts.ts";
import { secondsOf } from "./support/services.ts";
import { isInstalled } from "./support/tools.ts";
import { usageOf } from "./support/usage.ts";
import { findVersions } from "./support/versions.ts";

const SENDERS = 64;
const PATH = "/push/job";
/** The number of requests at the end of each phase. V8 compiles during the warm-up. */
const PHASES = { warmUp: 20_000, first: 70_000, aging: 200_000, later: 250_000 } as const;
const PRIMING_SCALE = 0.001;

type Server = { readonly address: string; readonly pid: number; stop(): Promise<unknown> };
type Start = (dir: string, output: string) => Promise<Server>;
type Phase = { readonly rate: number; readonly cpuMicros: number };
type Run = { readonly first: Phase; readonly later: Phase; readonly peakBytes: number };

export const webhooks: Bench = benchOf("webhooks", false);
export const keyedWebhooks: Bench = benchOf("webhooks:keyed", true);

function benchOf(name: string, hasKeys: boolean): Bench {
  return {
    name,
    title: `single webhooks ${hasKeys ? "with" : "without"} a key from ${SENDERS} senders, ` +
      "filter, set, to a file; medians of alternating runs",
    async run({ scale, rounds }) {
      const programs = Array.from(
        findServers(),
        ([name, start]) => ({ name, start, runs: [] as Run[] }),
      );
      // The first start fills the cache of Deno, which raises the memory of that process.
      for (const it of programs) await measure(it.name, it.start, PRIMING_SCALE, hasKeys);
      for (let round = 0; round < rounds; round++) {
        for (const it of programs) it.runs.push(await measure(it.name, it.start, scale, hasKeys));
      }
      const later = `after ${Math.ceil(PHASES.aging * scale)}`;
      return [
        ["program", "CPU µs at first", later, "ratio", "requests/s", "peak MiB"],
        ...programs.map(({ name, runs }) => [name, ...summarize(runs)]),
      ];
    },
  };
}

function summarize(runs: readonly Run[]): string[] {
  const median = (of: (run: Run) => number): number => percentile(runs.map(of), 0.5);
  return [
    format(median(({ first }) => first.cpuMicros)),
    format(median(({ later }) => later.cpuMicros)),
    format(median(({ first, later }) => later.cpuMicros / first.cpuMicros), 2),
    format(median(({ later }) => later.rate)),
    format(median(({ peakBytes }) => peakBytes / 2 ** 20)),
  ];
}

function findServers(): ReadonlyMap<string, Start> {
  const servers = new Map<string, Start>();
  for (const [name, program] of findVersions()) {
    servers.set(name, (dir, output) => startNode(dir, output, program));
  }
  return isInstalled("bento") ? servers.set("bento", startBento) : servers;
}

async function measure(name: string, start: Start, scale: number, hasKeys: boolean): Promise<Run> {
  await using stack = new AsyncDisposableStack();
  const dir = await Deno.makeTempDir({ prefix: "bench-webhooks-" });
  stack.defer(() => Deno.remove(dir, { recursive: true }));
  const output = join(dir, "out.jsonl");
  const { address, pid, stop } = await start(dir, output);
  stack.defer(async () => void await stop());
  const url = new URL(`http://${address}${PATH}`);
  await until("the path takes only posts", async () => {
    const response = await fetch(url, { method: "HEAD" }).catch(() => undefined);
    return response?.status === 405 || undefined;
  });
  let sentCount = 0;
  const sendUpTo = async (end: number): Promise<Phase> => {
    const count = Math.ceil(end * scale) - sentCount;
    const posts = ordersFrom(sentCount + 1, count, hasKeys);
    const before = usageOf(pid).cpuSeconds;
    const seconds = await secondsOf(() => sendPosts(url, SENDERS, posts));
    sentCount += count;
    await until("the file has all records", async () => {
      return await countLines(output).catch(() => 0) >= keptOf(sentCount) || undefined;
    });
    return { rate: count / seconds, cpuMicros: (usageOf(pid).cpuSeconds - before) / count * 1e6 };
  };
  await sendUpTo(PHASES.warmUp);
  const first = await sendUpTo(PHASES.first);
  await sendUpTo(PHASES.aging);
  const later = await sendUpTo(PHASES.later);
  await checkOutput(name, output, keptOf(sentCount));
  return { first, later, peakBytes: usageOf(pid).peakBytes };
}

function* ordersFrom(firstId: number, count: number, hasKeys: boolean): Generator<Post> {
  for (let id = firstId; id < firstId + count; id++) {
    // A key is as long as a UUID.
    const key = hasKeys ? String(id).padStart(36, "0") : undefined;
    yield { body: JSON.stringify(orderOf(id)), key };
  }
}

/** Throws unless the file has each order that passes the filter once, with its new field. */
async function checkOutput(name: string, output: string, count: number): Promise<void> {
  const lines = (await Deno.readTextFile(output)).trimEnd().split("\n");
  const ids = lines.values().map((line) => JSON.parse(line))
    .filter(({ status, net, gross }) => status === "new" && Math.abs(gross - net * 1.19) < 1e-6)
    .map(({ id }) => id);
  expectCount(name, lines.length, count);
  expectCount(name, new Set(ids).size, count);
}

async function startNode(dir: string, output: string, program: Program): Promise<Server> {
  const spec = { source: { http: {} }, steps: STEPS, sink: { file: output } };
  const node = await startPipelineNode(dir, spec, program);
  const { http } = await node.event("serving");
  return { address: String(http), pid: node.pid, stop: () => node.stop() };
}

/** Bento answers when it has written the line, and does not wait for the disk. */
async function startBento(dir: string, output: string): Promise<Server> {
  const address = freeAddress();
  const path = join(dir, "bento.yaml");
  const config = {
    http: { enabled: false },
    logger: { level: "ERROR" },
    input: { http_server: { address, path: PATH } },
    pipeline: { processors: [{ mapping: BENTO_MAPPING }] },
    output: { file: { path: output, codec: "lines" } },
  };
  await Deno.writeTextFile(path, JSON.stringify(config));
  const child = new Deno.Command("bento", { args: ["-c", path] }).spawn();
  return {
    address,
    pid: child.pid,
    stop() {
      child.kill("SIGKILL");
      return child.status;
    },
  };
}
