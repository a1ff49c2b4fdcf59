// Starts the jobs of a history, and interrupts them.

import assert from "node:assert/strict";
import { printCopy, start, startCopy } from "../../../support/jobs.ts";
import { sleep } from "../../../support/until.ts";
import type { JobRun } from "./run.ts";

type Job = ReturnType<typeof start>;
type Ended = Awaited<Job["ended"]>;

const STEPS = `steps: [{ filter: "record.json.id != null" }, { set: { stepped: "true" } }]`;
export const DATA_DIR = "state";
const PAUSE_MS = 1_000;

export class Jobs {
  #count = 0;
  #lastRunMs = 0;

  private constructor(
    private readonly run: JobRun,
    private readonly args: readonly string[],
    private readonly flags: readonly string[],
  ) {}

  /** With a data directory, the manifest of `once` has steps. */
  static async prepare(run: JobRun, args: readonly string[], hasDataDir: boolean): Promise<Jobs> {
    const flags = hasDataDir ? ["--data-dir", DATA_DIR] : [];
    run.log.push(`copy ${[...args, ...flags].join(" ")}`);
    if (run.command !== "copy") {
      await printCopy(run.folder, [...args, ...flags], hasDataDir ? STEPS : "");
    }
    return new Jobs(run, args, flags);
  }

  async finish(code = 0): Promise<Ended> {
    const startedAt = performance.now();
    const ended = await this.#end(await this.#start(), code);
    this.#lastRunMs = performance.now() - startedAt;
    return ended;
  }

  /** Kills a job in the second half of the time that the last one took. */
  async killLate(): Promise<void> {
    const delayMs = this.#lastRunMs * this.run.random.between(0.5, 1);
    const job = await this.#start();
    await waitAtMost(job, delayMs);
    send(job, "SIGKILL");
    await this.#end(job);
  }

  async killAfterWrite(): Promise<void> {
    const job = await this.#startUntilWrite();
    send(job, "SIGKILL");
    await this.#end(job);
  }

  async pauseAfterWrite(code: number): Promise<Ended> {
    const job = await this.#startUntilWrite();
    send(job, "SIGSTOP");
    await waitAtMost(job, PAUSE_MS);
    send(job, "SIGCONT");
    return await this.#end(job, code);
  }

  async #start(): Promise<Job> {
    const { command, folder, log } = this.run;
    const isOnce = command === "once" || (command === "both" && this.#count++ % 2 === 1);
    log.push(isOnce ? "$ once" : "$ copy");
    const job = isOnce
      ? start(folder, this.flags)
      : startCopy(folder, [...this.args, ...this.flags]);
    await job.close();
    return job;
  }

  async #end(job: Job, code?: number): Promise<Ended> {
    const ended = await job.ended;
    this.run.log.push(`${ended.err}${ended.out}exit code ${ended.code}`);
    if (code !== undefined) assert.equal(ended.code, code, "the exit code");
    return ended;
  }

  /** Returns soon after one of the first writes, each of which changes the head of the list of loads. */
  async #startUntilWrite(): Promise<Job> {
    const { random, target } = this.run;
    const readHead = () =>
      target.run("select content from conveyor_loads where id = 'head'")
        .then(String, () => undefined);
    const seen = new Set([undefined, await readHead()]);
    const wantedCount = seen.size + random.integer(1, 4);
    const delayMs = random.between(0, 30);
    const job = await this.#start();
    let hasEnded = false;
    job.child.status.then(() => hasEnded = true);
    while (!hasEnded && seen.add(await readHead()).size < wantedCount) await sleep(10);
    await sleep(delayMs);
    return job;
  }
}

async function waitAtMost(job: Job, delayMs: number): Promise<void> {
  const timeout = Promise.withResolvers<void>();
  const timer = setTimeout(timeout.resolve, delayMs);
  await Promise.race([job.ended, timeout.promise]);
  clearTimeout(timer);
}

function send(job: Job, signal: Deno.Signal): void {
  try {
    job.child.kill(signal);
  } catch {
    // The job has ended by itself.
  }
}
