// Runs three nodes under steady churn, and fails if they lose records or leak. Needs Linux.
//
//   deno task soak --minutes=60
//   deno task soak --minutes=5 --leak=4             plant a leak of 4 MiB a minute in node 2
//   deno task soak --only=groups,tokens             run only this churn
//   deno task soak --snapshots=DIR                  run from source, and write heap snapshots

import { parseArgs } from "node:util";
import { resolve } from "@std/path";
import type { Churn } from "../tests/cluster/soak/churn/churn.ts";
import { findProblems, formatFigures } from "../tests/cluster/soak/report.ts";
import { CHURN, soak } from "../tests/cluster/soak/soak.ts";
import { bundleProgram, type Program, ROOT, sourceProgram } from "./program.ts";
import { buildProgram } from "./test/programs.ts";
import { runProgram, UsageError } from "./usage_error.ts";

/** In a shorter run, the restarts and the filling of caches reach into the last third. */
const MIN_MINUTES = 3;

const FLAGS = {
  minutes: { type: "string", default: "60" },
  leak: { type: "string", default: "0" },
  only: { type: "string" },
  snapshots: { type: "string" },
} as const;

type Flags = { minutes: string; leak: string; only?: string; snapshots?: string };

function parseFlags(args: readonly string[]): Flags {
  try {
    return parseArgs({ args: [...args], options: FLAGS }).values;
  } catch (error) {
    const names = Object.keys(FLAGS).map((name) => `--${name}`).join(", ");
    throw new UsageError(`${(error as Error).message}; the flags are ${names}`);
  }
}

function parseNumber(name: string, flag: string, min: number): number {
  const value = Number(flag);
  if (Number.isFinite(value) && value >= min) return value;
  throw new UsageError(`--${name}=${flag}: must be a number from ${min}`);
}

function selectChurn(names: string): Churn[] {
  return names.split(",").map((name) => {
    const churn = CHURN.find((it) => it.name === name);
    if (churn !== undefined) return churn;
    throw new UsageError(`--only=${name}: must be one of ${CHURN.map((it) => it.name).join(", ")}`);
  });
}

async function buildBundle(): Promise<Program> {
  const { NODE_BUNDLE: folder = "" } = await buildProgram("bundle");
  return bundleProgram(folder);
}

await runProgram(async (args) => {
  const flags = parseFlags(args);
  const snapshotDir = flags.snapshots && resolve(flags.snapshots);
  if (snapshotDir) await Deno.mkdir(snapshotDir, { recursive: true });
  const outcome = await soak({
    minutes: parseNumber("minutes", flags.minutes, MIN_MINUTES),
    leakMibPerMinute: parseNumber("leak", flags.leak, 0),
    churn: flags.only === undefined ? CHURN : selectChurn(flags.only),
    // The bundle is minified, so its snapshots have no readable names.
    program: snapshotDir ? sourceProgram(ROOT) : await buildBundle(),
    snapshotDir,
    log: console.log,
  });
  const problems = findProblems(outcome);
  console.log(`\n${formatFigures(outcome)}\n`);
  if (problems.length === 0) {
    console.log("passed");
    return 0;
  }
  const logFile = await Deno.makeTempFile({ prefix: "conveyor-soak-", suffix: ".log" });
  await Deno.writeTextFile(logFile, outcome.nodeLogs);
  console.log(`failed; the nodes' logs are in ${logFile}\n${problems.join("\n")}`);
  return 1;
});
