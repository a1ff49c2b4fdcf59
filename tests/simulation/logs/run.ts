/** Runs the `file` source on logs that are written and rotated, in virtual time. */
import type { Cancel, Clock, Timers } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { settled, VirtualTime } from "../../support/virtual_time.ts";
import { Random } from "../random.ts";
import { type Folder, RealFolder } from "./folder.ts";
import { SourceHost } from "./host.ts";
import { LogFiles, type Steps } from "./log_files.ts";
import { MemoryFolder } from "./memory_folder.ts";
import { judge, LOG_CHECKS, type Outage, type Violation } from "./oracle.ts";
import { PendingDelay } from "./pending_delay.ts";
import type { Scenario } from "./scenario.ts";
import { interceptCalls } from "./system_calls.ts";
import { LogWriters } from "./writers.ts";

export type LogResult = {
  readonly scenario: Scenario;
  readonly violation: Violation | undefined;
  readonly counts: ReadonlyMap<string, number>;
  readonly trace: readonly string[];
};

/** Time for the source to catch up after the last line. */
const CATCH_UP_MS = 40_000;
/** A run that needs more has stalled. */
const MAX_STEPS = 1_000_000;

/** With `realFolder`, the files are there, and have the times of the machine. */
export async function simulateLogs(scenario: Scenario, realFolder?: string): Promise<LogResult> {
  return await new LogSimulation(scenario, realFolder).run();
}

class LogSimulation {
  readonly #time = new VirtualTime();
  readonly #random: Random;
  readonly #folder: Folder;
  readonly #delay: PendingDelay;
  readonly #host: SourceHost;
  readonly #logs: LogWriters[];
  /** The writers that have not ended, each with its timer. */
  readonly #processes = new Map<Steps, Cancel>();
  readonly #outages: Outage[] = [];
  readonly #trace: string[] = [];
  #pausedUntil = 0;
  #handleCount = 0;
  #stepCount = 0;
  #tracedNames = "";
  /** The timers of the source, which stand still during a pause. */
  readonly #timers: Timers = {
    after: (delayMs, work) => {
      const fire = (): void => {
        const leftMs = this.#pausedUntil - this.#time.monotonic();
        if (leftMs > 0) cancel = this.#time.after(leftMs + 1, fire);
        else work();
      };
      let cancel = this.#time.after(delayMs, fire);
      return () => cancel();
    },
  };

  constructor(private readonly scenario: Scenario, realFolder: string | undefined) {
    const time = this.#time;
    const random = this.#random = new Random(scenario.seed, "run");
    const folder = this.#folder = realFolder
      ? new RealFolder(realFolder)
      : new MemoryFolder(time, scenario);
    const clock: Clock = { wall: () => folder.wall(), monotonic: () => time.monotonic() };
    const trace = (line: string): void => this.#note(line);
    const timers = this.#timers;
    this.#host = new SourceHost({ scenario, folder: folder.path, clock, timers, random, trace });
    this.#delay = new PendingDelay(scenario.delay);
    this.#logs = scenario.logNames.map((stem) => {
      let hasPosition = false;
      const isFollowed = (): boolean =>
        hasPosition ||= this.#host.deliveries.some((it) =>
          it.isCommitted && it.text.startsWith(`<${stem}`)
        );
      const files = new LogFiles(stem, folder, time, this.#delay);
      return new LogWriters(files, scenario, random, time, isFollowed);
    });
  }

  async run(): Promise<LogResult> {
    const { scenario } = this;
    const restore = interceptCalls(this.#folder, {
      onCall: () => this.#race(),
      wait: () =>
        this.#random.chance(0.1) ? sleep(this.#timers, this.#random.exponential(1)) : undefined,
      onHandles: (change) => this.#handleCount += change,
    });
    let hasEnded = false;
    try {
      for (const process of this.#logs.flatMap((it) => it.processes())) this.#step(process);
      void this.#operate().then(() => hasEnded = true);
      while (!hasEnded && this.#stepCount++ < MAX_STEPS) {
        await settled();
        this.#time.runNext();
      }
    } finally {
      restore();
    }
    const counts = new Map([["lines", this.#host.deliveries.length]]);
    const count = (name: string): void => void counts.set(name, (counts.get(name) ?? 0) + 1);
    for (const { fault } of this.#outages) count(fault);
    if (this.#delay.isUsed) count("delays");
    count(this.#host.notices.size > 0 ? "runs with a notice" : "runs without a notice");
    const history = { scenario, logs: this.#logs, host: this.#host, outages: this.#outages, count };
    const violations = [...judge(history)];
    if (!hasEnded) {
      violations.unshift({ check: LOG_CHECKS.healthy, detail: "the run does not end" });
    }
    if (this.#handleCount > 0) {
      violations.push({ check: LOG_CHECKS.handles, detail: `${this.#handleCount} are open` });
    }
    return { scenario, violation: violations[0], counts, trace: this.#trace };
  }

  async #operate(): Promise<void> {
    const { faults, rotationMs } = this.scenario;
    const time = this.#time;
    const host = this.#host;
    host.start();
    // No file is rotated before the first position, so an earlier delay would test little.
    while (this.#delay.isFor("recovery") && host.deliveries.length === 0) await sleep(time, 1);
    while (this.#processes.size > 0) {
      await sleep(time, this.#random.exponential(3 * rotationMs) + 1);
      if (faults.length === 0) continue;
      const fault = this.#random.pick(faults);
      const from = time.monotonic();
      const delayMs = this.#delay.take("recovery");
      const lengthMs = delayMs ?? this.#random.exponential(2 * rotationMs) + 1;
      this.#note(`${fault} for ${lengthMs.toFixed()} ms`);
      if (fault === "slow sink") {
        host.blockedUntil = Math.max(host.blockedUntil, from + (delayMs ?? 3 * lengthMs));
        continue;
      }
      if (fault === "pause") this.#pausedUntil = from + lengthMs;
      else await host.stop(fault);
      await sleep(time, lengthMs);
      if (fault !== "pause") host.start();
      this.#outages.push({ fault, from, to: time.monotonic() });
    }
    await sleep(time, Math.max(0, host.blockedUntil - time.monotonic()) + CATCH_UP_MS);
    if (host.status?.wait) host.errors.push(host.status.wait.reason);
    await host.stop("stop");
    // A position that lacks a file shows as a repeat or a notice.
    host.start();
    await sleep(time, 7_000);
    await host.stop("stop");
  }

  #race(): void {
    if (this.#stepCount++ > MAX_STEPS) throw new Error("the source does not rest");
    if (this.#processes.size === 0 || !this.#random.chance(this.scenario.raceChance)) return;
    const burst = this.#random.chance(0.03) ? 20 : 1;
    for (let i = 0; i < burst && this.#processes.size > 0; i++) {
      this.#step(this.#random.pick([...this.#processes.keys()]));
    }
  }

  #step(process: Steps): void {
    this.#processes.get(process)?.();
    // A write takes time, or all files of a burst would have the same times.
    this.#time.stall(0.1);
    const next = process.next();
    if (next.done) this.#processes.delete(process);
    else this.#processes.set(process, this.#time.after(next.value, () => this.#step(process)));
    const names = this.#folder.names();
    if (this.#tracedNames === names.join()) return;
    this.#tracedNames = names.join();
    const describe = (name: string): string => {
      const { ino, size } = this.#folder.stat(name);
      return `${name}#${ino}:${size}`;
    };
    this.#note(`folder: ${names.map(describe).join(" ")}`);
  }

  #note(line: string): void {
    this.#trace.push(`${this.#time.monotonic().toFixed(1)} ${line}`);
  }
}
