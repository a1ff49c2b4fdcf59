import { type Cancel, HISTORY_LIMITS, type Millis, type Timing } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { History, Reading } from "./history.ts";
import type { HistoryFiles } from "./history_files.ts";
import type { PipelineHistory } from "./pipeline_history.ts";

export type HistoryRecorderOptions = Timing & {
  readonly history: History;
  readonly files: HistoryFiles;
  readonly plane: Pick<ControlPlane, "localState" | "watchState">;
  /** By pipeline. */
  readonly takeReadings: () => ReadonlyMap<string, Reading>;
};

/** Samples the pipelines of a node, and saves their history. */
export class HistoryRecorder {
  readonly #startedAt: Millis;
  readonly #unwatch: Cancel;
  #sampledAt: Millis;
  #savedAt = -Infinity;
  readonly #saving = new Semaphore(1);
  #cancelSample: Cancel | undefined;
  #cancelObserve: Cancel | undefined;

  constructor(private readonly options: HistoryRecorderOptions) {
    const { history, plane, clock, timers } = options;
    this.#startedAt = this.#sampledAt = clock.monotonic();
    history.addNodeEvent("node_started", clock.wall());
    let { changeCount } = plane.localState.pipelines;
    this.#unwatch = plane.watchState(() => {
      if (changeCount === plane.localState.pipelines.changeCount) return;
      ({ changeCount } = plane.localState.pipelines);
      const delayMs = Math.floor(
        plane.localState.pipelines.size * HISTORY_LIMITS.changeMsPerPipeline,
      );
      this.#cancelObserve ??= timers.after(delayMs, () => this.#observe());
    });
    this.#tick();
  }

  /** `from` is a wall-clock time. */
  read(pipelineId: string, from: Millis): PipelineHistory {
    if (this.#cancelObserve !== undefined) this.#observe();
    return this.options.history.read(pipelineId, from);
  }

  adopt(pipelineId: string, history: PipelineHistory): void {
    if (this.#cancelObserve !== undefined) this.#observe();
    this.options.history.adopt(pipelineId, history);
  }

  /** Forgets what `send` has passed on, so that it counts once if this node returns. Fails as `send` does. */
  async handOver(
    send: (pipelineId: string, history: PipelineHistory) => Promise<void>,
  ): Promise<void> {
    const { history } = this.options;
    this.#sample();
    for (const id of [...history.saved.tracks.keys()]) {
      const own = history.readOwn(id);
      if (own === undefined) continue;
      await send(id, own);
      history.forget(id);
    }
  }

  async stop(): Promise<void> {
    const { history, clock } = this.options;
    this.#unwatch();
    this.#cancelSample?.();
    this.#sample();
    history.addNodeEvent("node_stopped", clock.wall());
    await this.#saving.run(() => this.#save());
  }

  #tick(): void {
    const { plane, timers } = this.options;
    const { sampleMs, sampleMsPerPipeline, sampleMsMax, saveMs } = HISTORY_LIMITS;
    this.#sample();
    if (this.#sampledAt - this.#savedAt >= saveMs) {
      this.#savedAt = this.#sampledAt;
      void this.#saving.run(() => this.#save());
    }
    const scaledMs = Math.min(plane.localState.pipelines.size * sampleMsPerPipeline, sampleMsMax);
    this.#cancelSample = timers.after(Math.max(sampleMs, scaledMs), () => this.#tick());
  }

  #observe(): void {
    const { history, plane, clock } = this.options;
    this.#cancelObserve?.();
    this.#cancelObserve = undefined;
    const isCaughtUp = clock.monotonic() - this.#startedAt > HISTORY_LIMITS.catchUpMs;
    history.observe(plane.localState.pipelines.values(), clock.wall(), isCaughtUp);
  }

  #sample(): void {
    const { history, takeReadings, clock } = this.options;
    const now = clock.monotonic();
    this.#observe();
    history.sample(takeReadings(), clock.wall(), now - this.#sampledAt);
    this.#sampledAt = now;
  }

  async #save(): Promise<void> {
    const { history, files } = this.options;
    const { hours, hasEvents } = history.takeChanges();
    const { saved } = history;
    // After a failure, it is unknown which files are current.
    const isAll = files.isFailing;
    for (const hour of [...saved.hours.values()]) {
      if (isAll || hours.has(hour)) await files.saveHour(hour);
      if (isAll && files.isFailing) return;
    }
    if (isAll || hasEvents) await files.saveEvents(saved);
  }
}
