// Runs three nodes under steady churn. They restart in the first third of the run, caches fill in the
// second, and nothing may grow in the last.

import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import { usageOf } from "../../../scripts/bench/support/usage.ts";
import { type TestCluster, withNodes } from "../../support/cluster.ts";
import type { Churn, Cycle, World } from "./churn/churn.ts";
import { CONNECTION_CHURN } from "./churn/connections.ts";
import { CONTROL_CHURN } from "./churn/control.ts";
import { fillCaches } from "./churn/fill.ts";
import { RECORD_CHURN } from "./churn/records.ts";
import { WORKER_CHURN } from "./churn/workers.ts";
import { Clients } from "./clients.ts";
import type { Sample } from "./growth.ts";
import { type NodeOptions, SoakNodes } from "./nodes.ts";
import { type CycleCounts, formatProgress, type Outcome } from "./report.ts";
import { measure } from "./sampler.ts";
import { Tally } from "./tally.ts";

export const CHURN: readonly Churn[] = [
  ...RECORD_CHURN,
  ...CONTROL_CHURN,
  ...CONNECTION_CHURN,
  WORKER_CHURN,
];

export type SoakOptions = NodeOptions & {
  readonly minutes: number;
  readonly churn?: readonly Churn[];
  /** Gets heap snapshots of node 1 from the start and the end of the last third. */
  readonly snapshotDir?: string | undefined;
  readonly log: (line: string) => void;
};

const MINUTE_MS = 60_000;
/** A sample stops its node for two collections, so a long run does not take them more often. */
const SAMPLES = 240;
const MIN_SAMPLE_MS = 3_000;
/** The part of a run by which the caches are full. */
const LATEST_FILL = 0.6;
/** A run ends early after so many errors. */
const MAX_ERRORS = 20;

export function soak(options: SoakOptions): Promise<Outcome> {
  return withNodes({}, (cluster) => new Soak(cluster, options).run());
}

class Soak {
  readonly #nodes: SoakNodes;
  readonly #world: World;
  readonly #samples: Sample[] = [];
  readonly #cycles = new Map<string, CycleCounts>();
  readonly #errors: string[] = [];
  readonly #end = new AbortController();
  #durationMs: number;
  #startedAt = 0;
  /** Samples run one after the other, since the probe answers each request in the same file. */
  #sampling: Promise<void> = Promise.resolve();

  constructor(private readonly cluster: TestCluster, private readonly options: SoakOptions) {
    this.#durationMs = options.minutes * MINUTE_MS;
    this.#nodes = new SoakNodes(cluster, options, (message) => {
      this.#fail(message);
      this.#end.abort();
    });
    let names = 0;
    this.#world = {
      clients: new Clients(cluster),
      tally: new Tally(),
      folder: this.#nodes.stepsDir,
      freshName: (prefix) => `${prefix}-${String(++names).padStart(7, "0")}`,
      startWorker: () => this.#nodes.startWorker(),
      cleanup: new AsyncDisposableStack(),
    };
  }

  async run(): Promise<Outcome> {
    const { churn = CHURN } = this.options;
    await this.#nodes.start();
    const cycles = await Promise.all(churn.map(({ prepare }) => prepare(this.#world)));
    this.#startedAt = performance.now();
    const [cores] = await Promise.all([
      this.#attempt("restarts", () => this.#restartAndFill()).then(() => this.#measureLastThird()),
      this.#sample(),
      this.#logProgress(),
      ...churn.map((it, index) => this.#repeat(it, cycles[index]!)),
    ]);
    await this.#attempt("cleanup", () => this.#world.cleanup.disposeAsync());
    return {
      durationMs: this.#durationMs,
      samples: this.#samples,
      records: this.#world.tally.count(),
      cycles: this.#cycles,
      errors: [...this.#errors],
      cores,
      nodeLogs: this.#nodes.describe(),
    };
  }

  get #nowMs(): number {
    return performance.now() - this.#startedAt;
  }

  /** Returns false if the run ends before that time. */
  #waitUntil(atMs: number): Promise<boolean> {
    const { signal } = this.#end;
    return sleep(Math.max(0, atMs - this.#nowMs), true, { signal }).catch(() => false);
  }

  #fail(message: string): void {
    if (this.#errors.length >= MAX_ERRORS) return this.#end.abort();
    this.#errors.push(message);
    if (!this.#end.signal.aborted) this.options.log(`error: ${message}`);
  }

  /** Returns whether `work` has succeeded. */
  async #attempt(what: string, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
      return true;
    } catch (error) {
      this.#fail(`${what}: ${error instanceof SuppressedError ? error.suppressed : error}`);
      return false;
    }
  }

  async #repeat({ name, everyMs }: Churn, cycle: Cycle): Promise<void> {
    const counts = { total: 0, inLastThird: 0 };
    this.#cycles.set(name, counts);
    let nextMs = 0;
    for (let round = 0; await this.#waitUntil(nextMs); round++) {
      nextMs = this.#nowMs + everyMs;
      if (!await this.#attempt(name, () => cycle(round))) continue;
      counts.total++;
      if (this.#nowMs > this.#durationMs * 2 / 3) counts.inLastThird++;
    }
  }

  async #restartAndFill(): Promise<void> {
    for (const node of this.cluster.nodes) {
      if (!await this.#waitUntil(this.#durationMs * node.id / 15)) return;
      await this.#nodes.restart(node);
      this.options.log(`node ${node.id} has restarted`);
    }
    // A restart empties some of the caches.
    await fillCaches(this.#world, this.cluster.nodes);
    this.options.log("the caches are full");
    // On a busy machine, filling must not reach into the last third and look like a leak.
    const minutes = Math.ceil(this.#nowMs / LATEST_FILL / MINUTE_MS);
    if (minutes * MINUTE_MS <= this.#durationMs) return;
    this.#durationMs = minutes * MINUTE_MS;
    this.options.log(`the machine is slow, so the run takes ${minutes} minutes`);
  }

  async #sample(): Promise<void> {
    const everyMs = Math.max(MIN_SAMPLE_MS, this.#durationMs / SAMPLES);
    for (let nextMs = 0; await this.#waitUntil(nextMs);) {
      nextMs = this.#nowMs + everyMs;
      await this.#sampleNodes();
    }
  }

  #sampleNodes(snapshotName?: string): Promise<void> {
    const { snapshotDir } = this.options;
    const { probeDir } = this.#nodes;
    const { clients } = this.#world;
    return this.#sampling = this.#sampling.then(async () => {
      for (const node of this.cluster.nodes) {
        if (!this.#nodes.serving.includes(node)) continue;
        // A snapshot stops its node for many seconds, so the majority takes none.
        const hasSnapshot = snapshotDir && snapshotName && node.id === 1;
        const snapshot = hasSnapshot ? join(snapshotDir, `${snapshotName}.heapsnapshot`) : "";
        // The verdict notices if too many samples fail.
        const values = await measure(node, { clients, probeDir, snapshot }).catch(() => undefined);
        if (values) this.#samples.push({ nodeId: node.id, atMs: this.#nowMs, values });
      }
    });
  }

  /** Ends the run after its last third. Returns the cores that were used in it. */
  async #measureLastThird(): Promise<number> {
    const cpuSeconds = (): number =>
      usageOf(Deno.pid, ...this.cluster.running.map(({ process }) => process.pid)).cpuSeconds;
    if (!await this.#waitUntil(this.#durationMs * 2 / 3)) return NaN;
    await this.#sampleNodes("start");
    const before = cpuSeconds();
    if (!await this.#waitUntil(this.#durationMs)) return NaN;
    const cores = (cpuSeconds() - before) / (this.#durationMs / 3_000);
    await this.#sampleNodes("end");
    this.#end.abort();
    return cores;
  }

  async #logProgress(): Promise<void> {
    for (let minute = 1; await this.#waitUntil(minute * MINUTE_MS); minute++) {
      this.options.log(formatProgress(minute, this.#world.tally.sent, this.#samples));
    }
  }
}
