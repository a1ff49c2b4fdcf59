import { messageOf, type Millis, type NodeId } from "../base/mod.ts";
import { backoffOf, type Job, jobIdOf, type Run } from "../cluster/state/mod.ts";
import { AttemptDriver } from "./attempt_driver.ts";
import { findClaimDelay, type Placement } from "./core/mod.ts";
import type { SchedulerOptions } from "./options.ts";

/** For how long the answer of the leader about its members counts. */
const HEALTH_MS: Millis = 1_000;

/** A node's part: claims waiting runs while it has room, and carries out their attempts. */
export class Runner {
  /** By job. It has an attempt from before its claim until its process is gone and its end is stored. */
  readonly #attempts = new Map<string, AttemptDriver>();
  /** The monotonic time at which a waiting run is due. */
  readonly #dueAt = new WeakMap<Run, Millis>();
  #unhealthy: ReadonlySet<NodeId> = new Set();
  #healthAskedAt: Millis = -Infinity;
  #isStopping = false;

  constructor(private readonly options: SchedulerOptions, private readonly wake: () => void) {}

  get runningCount(): number {
    return this.#attempts.size;
  }

  /** Returns the time until it may claim another run. */
  check(): Millis {
    const { plane, maxRuns } = this.options;
    for (const attempt of this.#attempts.values()) attempt.check();
    const waiting = [
      ...plane.localState.jobs.values().filter((it) => it.current?.status === "waiting"),
    ];
    if (waiting.length === 0 || plane.leadership.leader === undefined) return Infinity;
    const placement = this.#findPlacement();
    let waitMs = Infinity;
    for (const job of waiting.sort((a, b) => runOf(a).dueAt - runOf(b).dueAt)) {
      if (this.#attempts.size >= maxRuns) break;
      if (this.#attempts.has(jobIdOf(job))) continue;
      const delayMs = this.#findTurn(job, placement);
      if (delayMs <= 0) this.#claim(job);
      else waitMs = Math.min(waitMs, delayMs);
    }
    return waitMs;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#attempts.values().map((attempt) => attempt.handOver()));
  }

  /** Returns the time until this node may claim the run of a job. */
  #findTurn(job: Job, placement: Placement): Millis {
    const now = this.options.clock.monotonic();
    const run = runOf(job);
    // The delay counts on the monotonic clock, and ends in time also if the wall clock is behind that of the leader.
    const backoffMs = Math.min(run.dueAt - this.options.clock.wall(), backoffOf(job, run.failures));
    const dueAt = this.#dueAt.getOrInsert(run, now + Math.max(0, backoffMs));
    const delayMs = findClaimDelay(job, placement);
    if (delayMs > 0 && now > dueAt) this.#askForHealth();
    return now < dueAt ? dueAt - now : dueAt + delayMs - now;
  }

  #findPlacement(): Placement {
    const { nodeId, plane: { localState: state, localMembers } } = this.options;
    const runningCounts = new Map<NodeId, number>();
    for (const { current } of state.jobs.values()) {
      if (current?.status !== "running" || current.nodeId === undefined) continue;
      runningCounts.set(current.nodeId, (runningCounts.get(current.nodeId) ?? 0) + 1);
    }
    const isFresh = this.options.clock.monotonic() - this.#healthAskedAt < 3 * HEALTH_MS;
    const members = localMembers
      .filter(({ id }) => id === nodeId || !isFresh || !this.#unhealthy.has(id))
      .map(({ id, worker }) => ({ id, isWorker: Boolean(worker) }));
    return { nodeId, members, runningCounts, isRemoved: (id) => state.removedNodes.has(id) };
  }

  /** Called only while a run waits, so that idle jobs cost no calls. */
  #askForHealth(): void {
    const { plane, clock } = this.options;
    if (clock.monotonic() - this.#healthAskedAt < HEALTH_MS) return;
    if (clock.monotonic() - this.#healthAskedAt >= 3 * HEALTH_MS) this.#unhealthy = new Set();
    this.#healthAskedAt = clock.monotonic();
    plane.status().then(({ members }) => {
      this.#unhealthy = new Set(members.flatMap((it) => it.healthy ? [] : it.nodeId));
      this.wake();
    }, () => {});
  }

  #claim(job: Job): void {
    if (this.#isStopping) return;
    const attempt = new AttemptDriver(this.options, job);
    this.#attempts.set(jobIdOf(job), attempt);
    void attempt.ended.then(async (hasRun) => {
      this.#attempts.delete(jobIdOf(job));
      this.wake();
      if (hasRun && !this.#isStopping) await this.#removeDirectories();
    });
  }

  /** Called after an attempt, since the state of a node that has only just started can be outdated. */
  async #removeDirectories(): Promise<void> {
    const { plane, host, logger } = this.options;
    const isUsed = (id: string): boolean =>
      this.#attempts.values().some(({ directoryId }) => directoryId === id) ||
      plane.localState.jobs.values().some(({ memory }) => memory.directoryId === id);
    await host.removeDirectories(isUsed).catch((error: unknown) =>
      logger.warn("cannot remove the directory of a run", { error: messageOf(error) })
    );
  }
}

function runOf({ current }: Job): Run {
  return current as Run;
}
