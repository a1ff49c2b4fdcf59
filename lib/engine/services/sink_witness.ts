import type { Millis, Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { witnessIdOf } from "../../cluster/state/mod.ts";
import type { ClusterMemory } from "../../steps/mod.ts";

export type SinkWitnessOptions = {
  readonly plane: ControlPlane;
  readonly timers: Timers;
  readonly pipelineId: string;
};

const SAVE_EVERY_MS: Millis = 2_000;

/** Keeps the last write of a sink with `exactlyOnce` as a checkpoint, which outlives its node. */
export class SinkWitness implements ClusterMemory {
  readonly #serviceId: string;
  readonly createdAt: Millis;
  #clusterId: string | undefined;
  #unsaved: string | undefined;
  /** Set until the next save is due. */
  #cancelPause: (() => void) | undefined;

  constructor(stageId: string, private readonly options: SinkWitnessOptions) {
    const { plane, pipelineId } = options;
    this.#serviceId = witnessIdOf(pipelineId, stageId);
    this.createdAt = plane.localState.pipelines.get(pipelineId)?.createdAt ?? 0;
  }

  async clusterId(): Promise<string> {
    return this.#clusterId ??= String((await this.options.plane.status()).clusterId);
  }

  lastWrite(): string | undefined {
    const [data] = this.options.plane.localState.checkpoints.get(this.#serviceId)?.data ?? [];
    return data && new TextDecoder().decode(data);
  }

  noteWrite(text: string): void {
    this.#unsaved = text;
    if (this.#cancelPause === undefined) this.#saveAndPause();
  }

  close(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    this.#save();
  }

  #saveAndPause(): void {
    this.#cancelPause = this.#save()
      ? this.options.timers.after(SAVE_EVERY_MS, () => this.#saveAndPause())
      : undefined;
  }

  /** Returns whether there was something to save. An older witness is still true, so errors do no harm. */
  #save(): boolean {
    const { plane, pipelineId } = this.options;
    const isCurrent = plane.localState.pipelines.get(pipelineId)?.createdAt === this.createdAt;
    if (this.#unsaved === undefined || !isCurrent) return false;
    const data = new TextEncoder().encode(this.#unsaved);
    this.#unsaved = undefined;
    const names = { serviceId: this.#serviceId, checkpointId: "progress" };
    plane.saveCheckpoint({ ...names, sourceOffsets: new Map(), data }).catch(() => {});
    return true;
  }
}
