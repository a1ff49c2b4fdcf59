/** Time, CPU and peak memory of a program that runs to its end. */
import { setTimeout as sleep } from "node:timers/promises";
import { isInstalled } from "../../support/tools.ts";
import { type Usage, usageOf } from "../../support/usage.ts";
import type { Run } from "../job.ts";

export type Env = Readonly<Record<string, string>>;

type Options = { readonly env?: Env; readonly cwd?: string };

const SAMPLE_INTERVAL_MS = 100;

/** Throws if the program fails. Without GNU time, the usage is that of the last sample before the end. */
export function runMeasured(command: readonly string[], options: Options = {}): Promise<Run> {
  const hasGnuTime = Deno.build.os === "linux" && isInstalled("time");
  return hasGnuTime ? runWithGnuTime(command, options) : runSampled(command, options);
}

/** The kernel's figures include child processes; the peak is that of the largest process. */
async function runWithGnuTime(command: readonly string[], options: Options): Promise<Run> {
  const { seconds, stderr } = await start(["time", "--format=\\n%U %S %M", ...command], options)
    .ended;
  const figures = stderr.trimEnd().split("\n").at(-1) ?? "";
  const [userSeconds = NaN, kernelSeconds = NaN, peakKib = NaN] = figures.split(" ").map(Number);
  const usage: Usage = {
    cpuSeconds: userSeconds + kernelSeconds,
    residentBytes: 0,
    peakBytes: peakKib * 1_024,
  };
  return { seconds, usage };
}

async function runSampled(command: readonly string[], options: Options): Promise<Run> {
  const { pid, ended } = start(command, options);
  let usage = usageOf(pid);
  for (;;) {
    const end = await Promise.race([ended, sleep(SAMPLE_INTERVAL_MS)]);
    if (end !== undefined) return { seconds: end.seconds, usage };
    const sample = usageOf(pid);
    if (sample.peakBytes > 0) usage = sample;
  }
}

type End = { readonly seconds: number; readonly stderr: string };

function start(command: readonly string[], options: Options): { pid: number; ended: Promise<End> } {
  const [program = "", ...args] = command;
  const startedAt = performance.now();
  const child = new Deno.Command(program, { ...options, args, stdout: "null", stderr: "piped" })
    .spawn();
  const ended = child.output().then((output) => {
    const seconds = (performance.now() - startedAt) / 1_000;
    const stderr = new TextDecoder().decode(output.stderr);
    if (!output.success) throw new Error(`${command.join(" ")} has failed: ${stderr}`);
    return { seconds, stderr };
  });
  return { pid: child.pid, ended };
}
