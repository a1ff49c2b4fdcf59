import type { RecordList, StepRecord } from "../../model/record/mod.ts";
import { Slices } from "../../steps/mod.ts";
import type { ServicePool } from "../services/service_pool.ts";
import { callStage, type StageCallOptions } from "../services/stage_call.ts";
import type { StageTaps } from "../taps/stage_taps.ts";
import type { CallKind, CallOutcome, Deferral } from "./core/mod.ts";
import type { DeliveryMemory } from "./delivery_memory.ts";
import { SinkCalls } from "./sink_calls.ts";
import type { TransformPass } from "./transform_pass.ts";
import type { StageIdentity } from "../../model/pipeline/mod.ts";
import type { DeliveryLimits, Timing } from "../../base/mod.ts";

export type OpenCallsOptions =
  & Timing
  & Omit<StageCallOptions, "signal">
  & { readonly taps: StageTaps; readonly limits: DeliveryLimits };

/** The stage that a call goes to. */
export type CallTarget = {
  readonly pool: ServicePool;
  readonly identity: StageIdentity | undefined;
  /** Set if built-in transforms compute the results. */
  readonly pass: TransformPass | undefined;
};

/** Starts the calls of one pipeline, tracks the open ones, and halts them when the node stops. */
export class OpenCalls {
  readonly slices: Slices;
  readonly sinks: SinkCalls;
  /** `asked`: built-in sinks end their calls early. `done`: one has, or time is short; no more calls start. */
  #halt: "no" | "asked" | "done" = "no";
  readonly #calls = new Set<Promise<unknown>>();

  constructor(private readonly options: OpenCallsOptions, private readonly memory: DeliveryMemory) {
    this.slices = new Slices(options);
    this.sinks = new SinkCalls(options.timers, options.limits.formerTargetMs);
  }

  get count(): number {
    return this.#calls.size;
  }

  get isHalting(): boolean {
    return this.#halt !== "no";
  }

  get isRefusing(): boolean {
    return this.#halt === "done";
  }

  /** Whether a stop has nothing left to wait for, although batches are unfinished. */
  get hasHalted(): boolean {
    return this.isRefusing && this.#calls.size === 0;
  }

  /** Built-in sinks end their calls after the open write. */
  halt(): void {
    if (this.#halt === "no") this.#halt = "asked";
  }

  refuse(): void {
    this.#halt = "done";
  }

  /** Resolves when the core has the outcomes of the open calls. */
  async whenEnded(): Promise<void> {
    await Promise.all(this.#calls);
  }

  start(
    { pool, identity, pass }: CallTarget,
    kind: CallKind,
    batch: RecordList,
    signal: AbortSignal,
  ): Promise<CallOutcome<StepRecord>> | Deferral {
    if (identity?.stage.stageType === "sink") {
      const call = this.sinks.start(identity.key);
      const either = AbortSignal.any([signal, call.signal]);
      const started = callStage(pool, kind, batch, { ...this.options, signal: either });
      if ("until" in started) call.end();
      else void started.then(call.end);
      return started;
    }
    if (kind !== "records" || pass === undefined) {
      return callStage(pool, kind, batch, { ...this.options, signal });
    }
    const { clock, taps, limits } = this.options;
    return this.memory.runPass(signal, (reserve) =>
      pass.call(batch, clock.monotonic(), {
        slices: this.slices,
        signal,
        isTraced: taps.isOpen,
        maxGrowthBytes: limits.roundGrowthBytes,
        recordGrowthBytes: limits.recordGrowthBytes,
        reserve,
      }));
  }

  /** Counts a call as open until the core has its outcome, then calls `onClosed`. */
  track(ended: Promise<unknown>, onClosed: () => void): void {
    const reported: Promise<void> = ended.then(() => {}).then(() => {
      this.memory.releaseEndedPasses();
      this.#calls.delete(reported);
      onClosed();
    });
    this.#calls.add(reported);
  }
}
