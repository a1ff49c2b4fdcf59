/** The load of one source in a job. It runs the loop, and runs it again after an outage of the source. */
import {
  type Backoff,
  backoffPause,
  createProblem,
  messageOf,
  type Millis,
  type Problem,
} from "../base/mod.ts";
import { sleep } from "../base/wait.ts";
import type { Feed } from "../engine/mod.ts";
import { findFailureKind, type Offer } from "../steps/mod.ts";
import { Deliveries } from "./deliveries.ts";
import { FileInput } from "./files/file_input.ts";
import type { Input } from "./group.ts";
import type { DeadLetters } from "./job/dead_letters.ts";
import type { Faults } from "./job/faults.ts";
import type { Job } from "./job/job.ts";
import { type LoadedSource, readsTables } from "./job/loaded_source.ts";
import type { Blockage } from "./job/problems.ts";
import type { FoundLoad } from "./list/find_loads.ts";
import { ListedRun } from "./list/listed_run.ts";
import { Loader } from "./loader.ts";
import type { LoadParts } from "./parts.ts";
import { LoadReport } from "./report.ts";
import { Refusal, type Sinks } from "./sinks/sinks.ts";

export type LoadOptions = {
  readonly job: Job;
  readonly sinks: Sinks;
  readonly feed: Feed;
  readonly letters: DeadLetters;
  readonly faults: Faults;
};

/** `readCount` and `lastingCount` are those of the loader at the last failure. */
type Outage = {
  readonly blockage: Blockage;
  readonly readCount: number;
  readonly lastingCount: number;
  readonly failureCount: number;
  readonly recoveredAt: Millis;
};

const RETRY: Backoff = { initial: 200, max: 2_000 };
/** A source that has given no record, but has not failed for so long, is no longer blocked. */
const RECOVERY_MS: Millis = 5_000;

export class Load {
  readonly source: LoadedSource;
  readonly report: LoadReport = new LoadReport();
  readonly list: ListedRun | undefined;
  /** Whether it reads no more. Its last records can still wait. */
  hasEnded = false;
  /** The error of the source that no retry can mend. The job still finishes its other records. */
  failure: Problem | undefined;
  /** The errors that end the job at once. */
  refusals: readonly Problem[] = [];
  readonly #parts: LoadParts;
  readonly #deliveries: Deliveries;
  readonly #loader: Loader;
  #input: Input | undefined;
  #outage: Outage | undefined;
  #running = Promise.resolve();

  constructor({ source, journal, list }: FoundLoad, { letters, faults, ...options }: LoadOptions) {
    const shared = { ...options, source, journal, report: this.report };
    this.source = source;
    this.list = list && new ListedRun({ ...shared, ...list });
    this.#parts = { ...shared, list: this.list };
    this.#deliveries = new Deliveries(this.#parts, letters);
    this.#loader = new Loader(this.#parts, this.#deliveries, faults);
  }

  start(): void {
    const task = this.#parts.job.replaysLetters ? this.list?.startReplay() : this.#run();
    this.#running = Promise.resolve(task).catch((error: unknown) => this.#fail(error))
      .finally(() => this.hasEnded = true);
  }

  /** Set while the source fails. It counts from the first failure since anything was loaded for good. */
  get blockage(): Blockage | undefined {
    const { blockage, readCount, recoveredAt = 0 } = this.#outage ?? {};
    const isFailing = readCount === this.#loader.readCount &&
      this.#parts.job.clock.monotonic() < recoveredAt;
    return isFailing && !this.hasEnded ? blockage : undefined;
  }

  /** Call it when the delivery has stopped. It takes back what an open group has written. */
  async stop(): Promise<void> {
    this.#parts.feed.close();
    await this.#running;
    await this.#deliveries.settle();
  }

  /** Stores what the job has done. Call it after the sinks have written their outputs. */
  async end(isFinished: boolean, hasFailedAtEnd: boolean): Promise<void> {
    if (!this.list?.kept.isStarted) return;
    await this.list.end(hasFailedAtEnd);
    await this.#input?.end(isFinished);
  }

  async #run(): Promise<void> {
    const { feed, job: { signal, timers } } = this.#parts;
    await feed.open();
    const input = this.#input = readsTables(this.source)
      ? new (await import("./tables/table_input.ts")).TableInput(this.#parts)
      : new FileInput(this.#parts);
    for (;;) {
      try {
        return await this.#attempt(input);
      } catch (error) {
        if (signal.aborted || feed.isFinal(error)) throw error;
        await sleep(timers, this.#onOutage(error), signal);
      }
    }
  }

  /** The source step removes secrets from errors, and is recreated after each error. */
  #attempt(input: Input): Promise<void> {
    const { feed, job: { signal } } = this.#parts;
    return feed.stage.source.use(async (step) => {
      await using cleanUp = new AsyncDisposableStack();
      const offer: Offer = await step.offer(signal, cleanUp);
      await this.#loader.load(input, offer).catch((error: unknown) => {
        if (error instanceof Refusal) return this.#fail(error);
        throw signal.aborted ? error : input.toError(error);
      });
    });
  }

  /** Returns the pause before the next attempt. */
  #onOutage(error: unknown): Millis {
    const { source: { spec, stage }, job: { clock } } = this.#parts;
    const { readCount, lastingCount } = this.#loader;
    const before = this.#outage?.lastingCount === lastingCount ? this.#outage : undefined;
    const failureCount = (before?.failureCount ?? 0) + 1;
    const pauseMs = backoffPause(RETRY, failureCount);
    const blockage = {
      pipelineId: spec.id,
      stageId: stage.id,
      reason: messageOf(error),
      failureKind: findFailureKind(error),
      since: before?.blockage.since ?? clock.wall(),
    };
    const recoveredAt = clock.monotonic() + pauseMs + RECOVERY_MS;
    this.#outage = { blockage, readCount, lastingCount, failureCount, recoveredAt };
    return pauseMs;
  }

  #fail(error: unknown): void {
    const { source: { spec, stage }, job } = this.#parts;
    if (job.signal.aborted) return;
    const cause = { text: messageOf(error), failureKind: findFailureKind(error) };
    const problem = createProblem("job_failed", {
      pipelineId: spec.id,
      stageId: stage.id,
      ...cause,
    });
    if (error instanceof Refusal) this.refusals = error.toProblems();
    else if (job.replaysLetters) this.refusals = [problem];
    else this.failure = problem;
  }
}
