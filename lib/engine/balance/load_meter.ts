import { type Clock, LOAD_LIMITS, type Millis } from "../../base/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import { partitionKey } from "../ownership/partition_queue.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { RecordRouter } from "../record_router.ts";
import {
  averageLoad,
  hasLoadChanged,
  type LoadSample,
  NO_LOAD,
  type NodeLoad,
} from "./core/mod.ts";

/** How long the thread has run so far, and how long it has waited for a core, if that is known. */
type ThreadTimes = { readonly cpuMs: Millis; readonly waitMs?: Millis | undefined };

export type LoadMeterOptions = {
  readonly records: RecordRouter;
  readonly dispatcher: Dispatcher;
  readonly clock: Clock;
  readonly readThreadTimes: () => ThreadTimes;
};

/** Measures the load of this node, and the part of each partition in it. */
export class LoadMeter {
  current: NodeLoad = NO_LOAD;
  /** Follows `current` in steps, so that a steady node reports nothing. */
  reported: NodeLoad = NO_LOAD;
  readonly #samples: LoadSample[] = [];
  /** The cost of the batches since the last sample, by pipeline. */
  readonly #costsMs = new Map<string, Map<Partition, Millis>>();
  #sampledAt: Millis;
  #times: ThreadTimes;

  constructor(private readonly options: LoadMeterOptions) {
    this.#sampledAt = options.clock.monotonic();
    this.#times = options.readThreadTimes();
    options.records.onBatchEnded = (partition, { pipelineId, count, bytes }) => {
      const { batchMs, recordMs, byteMs } = LOAD_LIMITS;
      const costs = this.#costsMs.get(pipelineId) ?? new Map<Partition, Millis>();
      const costMs = batchMs + count * recordMs + bytes * byteMs;
      this.#costsMs.set(pipelineId, costs.set(partition, (costs.get(partition) ?? 0) + costMs));
    };
  }

  /** Takes a sample if one is due. Returns whether `reported` has changed. */
  sample(): boolean {
    const { sampleMs, windowMs } = LOAD_LIMITS;
    const elapsedMs = this.options.clock.monotonic() - this.#sampledAt;
    if (elapsedMs < sampleMs) return false;
    const before = this.#times;
    const times = this.#times = this.options.readThreadTimes();
    const cpuMs = times.cpuMs - before.cpuMs;
    const waitMs = times.waitMs && before.waitMs ? times.waitMs - before.waitMs : 0;
    this.#sampledAt += elapsedMs;
    this.#samples.push({ elapsedMs, cpuMs, waitMs, costsMs: this.#takeCosts() });
    if (this.#samples.length > windowMs / sampleMs) this.#samples.shift();
    this.current = averageLoad(this.#samples);
    if (!hasLoadChanged(this.reported, this.current)) return false;
    this.reported = this.current;
    return true;
  }

  /** Adds the time of each pipeline's transforms, which can far exceed the cost of reading and writing. */
  #takeCosts(): Map<string, Millis> {
    const all = new Map<string, Millis>();
    for (const [pipelineId, runner] of this.options.dispatcher.runners) {
      const transformMs = runner.takeTransformMs();
      const ended = this.#costsMs.get(pipelineId);
      if (ended === undefined && transformMs === 0) continue;
      // A batch of costly transforms can take longer than the whole window.
      const costs = ended ??
        new Map(runner.driver.core.openLanes.map((it) => [it as Partition, LOAD_LIMITS.batchMs]));
      const factor = 1 + transformMs / costs.values().reduce((a, b) => a + b, 0);
      for (const [{ sourceId, number }, costMs] of costs) {
        const key = partitionKey({ sourceId, partition: number });
        all.set(key, (all.get(key) ?? 0) + factor * costMs);
      }
    }
    this.#costsMs.clear();
    return all;
  }
}
