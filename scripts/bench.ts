// Benchmarks: `deno task bench [NAME...] [--scale=N] [--rounds=3]`. Without a name all of them run;
// --scale=0.1 runs a tenth of the load. Compare only figures of one run: they depend on the machine.

import { parseArgs } from "@std/cli";
import { backup } from "./bench/backup.ts";
import { type Bench, type BenchOptions, formatTable } from "./bench/bench.ts";
import { blocked } from "./bench/blocked.ts";
import { commands } from "./bench/commands.ts";
import { connections } from "./bench/connections.ts";
import { copies } from "./bench/copies.ts";
import { delivery } from "./bench/delivery.ts";
import { failover } from "./bench/failover.ts";
import { flood } from "./bench/flood.ts";
import { idle } from "./bench/idle.ts";
import { inputs, singleInputs } from "./bench/inputs.ts";
import { jobParts, jobs } from "./bench/jobs.ts";
import { largeState } from "./bench/large_state.ts";
import { mirror } from "./bench/mirror.ts";
import { cutover } from "./bench/cutover.ts";
import { verify } from "./bench/mirror_verify.ts";
import { mysqlMirror } from "./bench/mysql_mirror.ts";
import { logs } from "./bench/logs.ts";
import { copy, pipelineJobs, pipelines } from "./bench/pipelines.ts";
import { publicParts, publicRecords } from "./bench/public.ts";
import { records } from "./bench/records.ts";
import { registry } from "./bench/registry.ts";
import { nightly } from "./bench/nightly.ts";
import { restart } from "./bench/restart.ts";
import { scaleParts, scaling } from "./bench/scale.ts";
import { start } from "./bench/start.ts";
import { steps } from "./bench/steps.ts";
import { syslog } from "./bench/syslog.ts";
import { tls } from "./bench/tls.ts";
import { MissingTool } from "./bench/support/tools.ts";
import { newWatch, unreadWatches } from "./bench/unread_watches.ts";
import { webPage } from "./bench/web_page.ts";
import { keyedWebhooks, webhooks } from "./bench/webhooks.ts";
import { writes } from "./bench/writes.ts";
import { runProgram, UsageError } from "./usage_error.ts";

const BENCHES: readonly Bench[] = [
  writes,
  registry,
  failover,
  idle,
  blocked,
  scaling,
  connections,
  unreadWatches,
  newWatch,
  restart,
  largeState,
  backup,
  records,
  copies,
  syslog,
  webhooks,
  keyedWebhooks,
  delivery,
  steps,
  start,
  commands,
  nightly,
  jobs,
  pipelines,
  publicRecords,
  logs,
  copy,
  mirror,
  mysqlMirror,
  verify,
  cutover,
  tls,
  flood,
  inputs,
  webPage,
];

/** Throws UsageError if the command line is invalid. */
function parseCommandLine(args: readonly string[]): { benches: Bench[]; options: BenchOptions } {
  const parsed = parseArgs(args, {
    string: ["scale", "rounds", "_"],
    unknown: (arg) => {
      if (arg.startsWith("-")) throw new UsageError(`${arg}: unknown flag`);
    },
  });
  const scale = Number(parsed.scale ?? 1);
  if (!(scale > 0)) throw new UsageError(`--scale=${parsed.scale}: must be a number above 0`);
  const rounds = Number(parsed.rounds ?? 3);
  if (!(rounds >= 1)) throw new UsageError(`--rounds=${parsed.rounds}: must be 1 or more`);
  const names = parsed._.map(String);
  const named = [
    ...BENCHES,
    ...singleInputs,
    ...pipelineJobs,
    ...publicParts,
    ...scaleParts,
    ...jobParts,
  ];
  for (const name of names) {
    if (named.some((bench) => bench.name === name)) continue;
    const known = named.map((bench) => `  ${bench.name}: ${bench.title}`).join("\n");
    throw new UsageError(`${name}: unknown benchmark; available:\n${known}`);
  }
  return {
    benches: names.length === 0 ? [...BENCHES] : named.filter(({ name }) => names.includes(name)),
    options: { scale, rounds },
  };
}

async function main(args: readonly string[]): Promise<number> {
  const { benches, options } = parseCommandLine(args);
  const { os, arch } = Deno.build;
  console.log(`Deno ${Deno.version.deno}, ${os} ${arch}, ${navigator.hardwareConcurrency} cores`);
  for (const bench of benches) {
    console.log(`\n${bench.name}: ${bench.title}`);
    try {
      console.log(formatTable(await bench.run(options)));
    } catch (error) {
      if (!(error instanceof MissingTool)) throw error;
      console.log(`SKIPPED: ${error.message}`);
    }
  }
  return 0;
}

await runProgram(main);
