/** The datagrams that a node and rsyslog drop at a steady rate. */
import { createSocket } from "node:dgram";
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { withTempDir } from "../../tests/support/nodes.ts";
import { RSYSLOGD, startRsyslog } from "../../tests/support/servers/rsyslog.ts";
import { freePort } from "../../tests/support/servers/server_process.ts";
import { until } from "../../tests/support/until.ts";
import { PROGRAM } from "../program.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { countLines } from "./pipelines/file_job.ts";
import { startPipelineNode } from "./support/pipeline_node.ts";
import { MissingTool } from "./support/tools.ts";

const HOST = "127.0.0.1";
/** Messages per second. */
const RATES: readonly number[] = [10_000, 20_000];
const SECONDS = 20;
/** A receiver has finished when its file has not grown for so long. */
const QUIET_MS = 2_000;
const HEADER = "<134>Jan  2 09:00:00 web-1 shop[4711]: ";
const TEXT = "accepted a connection from 203.0.113.7 port 51234 for the order ";

type Start = (dir: string, port: number) => Promise<AsyncDisposable>;
type Run = { readonly sentPerSecond: number; readonly droppedPercent: number };

const RECEIVERS: Readonly<Record<string, Start>> = {
  conveyor: startNode,
  rsyslog: (dir, port) => startPeer(dir, port, ""),
  "rsyslog, rcvbufSize=8m": (dir, port) => startPeer(dir, port, 'rcvbufSize="8m"'),
};

export const syslog: Bench = {
  name: "syslog",
  title: "syslog messages by UDP at a steady rate, to a file; alternating runs",
  async run({ scale, rounds }) {
    if (!existsSync(RSYSLOGD)) {
      throw new MissingTool("rsyslog is not installed; run deno task test:install syslog");
    }
    const programs = RATES.flatMap((rate) =>
      Object.entries(RECEIVERS).map(([name, start]) => ({ name, start, rate, runs: [] as Run[] }))
    );
    for (let round = 0; round < rounds; round++) {
      for (const { start, rate, runs } of programs) {
        const count = Math.ceil(rate * SECONDS * scale);
        runs.push(await withTempDir((dir) => measure(dir, start, rate, count)));
      }
    }
    return [
      ["program", "sent/s", "median % dropped", "worst % dropped"],
      ...programs.map(({ name, runs }) => [
        name,
        format(percentile(runs.map((run) => run.sentPerSecond), 0.5)),
        format(percentile(runs.map((run) => run.droppedPercent), 0.5), 3),
        format(percentile(runs.map((run) => run.droppedPercent), 1), 3),
      ]),
    ];
  },
};

async function startNode(dir: string, port: number): Promise<AsyncDisposable> {
  const socket = {
    listen: `${HOST}:${port}`,
    protocol: "udp",
    format: "syslog",
    zone: "Europe/Berlin",
  };
  const spec = { source: { socket }, sink: { file: `${dir}/out` } };
  const node = await startPipelineNode(dir, spec, PROGRAM, {
    CONVEYOR_STEPS__LISTEN: socket.listen,
  });
  return { [Symbol.asyncDispose]: async () => void await node.stop() };
}

function startPeer(dir: string, port: number, options: string): Promise<AsyncDisposable> {
  return startRsyslog(`module(load="imudp")
    input(type="imudp" address="${HOST}" port="${port}" ${options})
    action(type="omfile" file="${dir}/out")`);
}

async function measure(dir: string, start: Start, rate: number, count: number): Promise<Run> {
  const port = freePort();
  await using _receiver = await start(dir, port);
  await using socket = createSocket("udp4");
  const send = (id: number): Promise<unknown> =>
    new Promise((resolve) => socket.send(HEADER + TEXT + id, port, HOST, resolve));
  await until("a first message arrives", async () => {
    await send(0);
    return await countLines(`${dir}/out`).catch(() => 0) || undefined;
  });
  const earlierCount = await countWhenQuiet(`${dir}/out`);
  const startedAt = performance.now();
  const getSeconds = (): number => (performance.now() - startedAt) / 1_000;
  for (let id = 1; id <= count; id++) {
    if (id > getSeconds() * rate) await sleep(1);
    await send(id);
  }
  const sentPerSecond = count / getSeconds();
  const arrivedCount = await countWhenQuiet(`${dir}/out`) - earlierCount;
  return { sentPerSecond, droppedPercent: 100 * (1 - arrivedCount / count) };
}

async function countWhenQuiet(path: string): Promise<number> {
  for (;;) {
    const { size } = await Deno.stat(path);
    await sleep(QUIET_MS);
    if ((await Deno.stat(path)).size === size) return countLines(path);
  }
}
