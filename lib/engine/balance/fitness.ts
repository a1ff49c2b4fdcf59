import { publicSourceOf } from "../../cluster/state/mod.ts";
import type { CrashCounter } from "../../cluster/storage/mod.ts";
import { Arrivals, type ArrivalsOptions } from "./arrivals.ts";
import {
  afterCrashes,
  countRecent,
  type Failures,
  findStanding,
  type Standing,
} from "./core/mod.ts";
import type { NodeProblems } from "./messages.ts";
import { SecretChecks, type SecretChecksOptions } from "./secret_checks.ts";

export type FitnessOptions = ArrivalsOptions & SecretChecksOptions & {
  readonly crashCounter: CrashCounter;
};

/** Knows which work this node should get. The node keeps that itself, so it outlives leaders and a worker's id. */
export class Fitness {
  readonly secrets: SecretChecks;
  readonly arrivals: Arrivals;
  readonly #crashes: Failures;
  #storedCount: number;
  /** Undefined at first, so that the first check leads to a report. */
  #lastStanding: Standing | undefined;

  constructor(private readonly options: FitnessOptions) {
    this.secrets = new SecretChecks(options);
    this.arrivals = new Arrivals(options);
    this.#storedCount = options.crashCounter.read();
    this.#crashes = afterCrashes(this.#storedCount, options.clock.monotonic());
  }

  get standing(): Standing {
    return findStanding(this.#crashes, this.arrivals.returns, this.options.clock.monotonic());
  }

  get problems(): NodeProblems {
    const now = this.options.clock.monotonic();
    const blocked = Array.from(
      this.arrivals.refused,
      ([id, { reason }]) => [id, `it was blocked there after a move: ${reason}`] as const,
    );
    return {
      crashCount: countRecent(this.#crashes, now),
      waitMs: Math.max(0, this.#crashes.waitsUntil - now),
      unfit: [...new Map([...blocked, ...this.secrets.missing])],
    };
  }

  /** Call regularly while the cluster has a plan that uses the result. */
  check(): void {
    const { clock, logger, onChange } = this.options;
    // A crash cannot count itself, so it is counted in advance.
    this.#store(countRecent(this.#crashes, clock.monotonic()) + 1);
    void this.secrets.sweep();
    this.arrivals.check();
    if (this.standing === this.#lastStanding) return;
    this.#lastStanding = this.standing;
    onChange();
    if (this.#lastStanding !== "crashing") return;
    const { crashCount: crashes, waitMs } = this.problems;
    const seconds = Math.ceil(waitMs / 1_000);
    logger.warn("this node keeps crashing, and waits for partitions", { crashes, seconds });
  }

  stop(): void {
    this.#store(0);
  }

  /** The sources whose pipelines this node can run now. */
  async findRunnable(sourceIds: Iterable<string>): Promise<string[]> {
    const runnable: string[] = [];
    for (const id of sourceIds) if (await this.#canRun(id)) runnable.push(id);
    return runnable;
  }

  /** Whether there is any reason to ask a node before it gets a partition of the source. */
  needsCheck(sourceId: string): boolean {
    return this.#pipelinesOf(sourceId)
      .some((id) => this.secrets.isNeeded(id) || this.arrivals.refused.has(id));
  }

  async #canRun(sourceId: string): Promise<boolean> {
    for (const id of this.#pipelinesOf(sourceId)) {
      if (this.arrivals.refused.has(id) || !await this.secrets.check(id)) return false;
    }
    return true;
  }

  #pipelinesOf(sourceId: string): readonly string[] {
    const { pipelines, state } = this.options.records;
    return pipelines.pipelinesOf(state, publicSourceOf(sourceId));
  }

  #store(count: number): void {
    if (count !== this.#storedCount) this.options.crashCounter.write(count);
    this.#storedCount = count;
  }
}
