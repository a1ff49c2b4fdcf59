import { concatBytes, type Millis, type Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { witnessIdOf } from "../../cluster/state/mod.ts";
import type { ClusterMemory, SourcePartition } from "../../steps/mod.ts";
import { isExactlyOnce, type StageIdentity } from "../../model/pipeline/mod.ts";
import { identitiesOf } from "../catalog/mod.ts";

export type SinkWitnessOptions = {
  readonly plane: ControlPlane;
  readonly timers: Timers;
  readonly pipelineId: string;
  readonly findPartition?: ClusterMemory["findPartition"];
};

const SAVE_EVERY_MS: Millis = 2_000;
/** A text with many partitions is saved less often. */
const SAVED_BYTES_PER_MS = 50;

/** Keeps the last writes of a sink with `exactlyOnce` as a checkpoint, which outlives its node. */
export class SinkWitness implements ClusterMemory {
  readonly #serviceId: string;
  readonly createdAt: Millis;
  #clusterId: string | undefined;
  readonly #key: string | undefined;
  #unsaved: (() => string) | undefined;
  #savedBytes = 0;
  /** Set until the next save is due. */
  #cancelPause: (() => void) | undefined;

  constructor(stageId: string, private readonly options: SinkWitnessOptions) {
    const { plane, pipelineId } = options;
    this.#serviceId = witnessIdOf(pipelineId, stageId);
    this.createdAt = plane.localState.pipelines.get(pipelineId)?.createdAt ?? 0;
    this.#key = this.#findSinks().find(({ stage }) => stage.id === stageId)?.key;
  }

  async clusterId(): Promise<string> {
    return this.#clusterId ??= String((await this.options.plane.status()).clusterId);
  }

  lastWrite(): string | undefined {
    const data = this.options.plane.localState.checkpoints.get(this.#serviceId)?.data;
    return data && new TextDecoder().decode(concatBytes(data));
  }

  noteWrite(toText: () => string): void {
    this.#unsaved = toText;
    if (this.#cancelPause === undefined) this.#saveAndPause();
  }

  sinkKey(): string | undefined {
    return this.#key;
  }

  findOtherSink(key: string): string | undefined {
    return this.#findSinks().find((it) => it.key === key && key !== this.#key)?.stage.id;
  }

  findPartition(...id: Parameters<ClusterMemory["findPartition"]>): SourcePartition | undefined {
    return this.options.findPartition?.(...id);
  }

  close(): void {
    this.#cancelPause?.();
    this.#cancelPause = undefined;
    this.#save();
  }

  #findSinks(): StageIdentity[] {
    const { spec } = this.options.plane.localState.pipelines.get(this.options.pipelineId) ?? {};
    return [...spec ? identitiesOf(spec).values() : []].filter(({ stage }) => isExactlyOnce(stage));
  }

  #saveAndPause(): void {
    this.#cancelPause = this.#save()
      ? this.options.timers.after(
        SAVE_EVERY_MS + Math.floor(this.#savedBytes / SAVED_BYTES_PER_MS),
        () => this.#saveAndPause(),
      )
      : undefined;
  }

  /** Returns whether there was something to save. An older witness is still true, so errors do no harm. */
  #save(): boolean {
    const { plane, pipelineId } = this.options;
    const isCurrent = plane.localState.pipelines.get(pipelineId)?.createdAt === this.createdAt;
    if (this.#unsaved === undefined || !isCurrent) return false;
    const data = new TextEncoder().encode(this.#unsaved());
    this.#savedBytes = data.length;
    this.#unsaved = undefined;
    const names = { serviceId: this.#serviceId, checkpointId: "progress" };
    plane.saveCheckpoint({ ...names, sourceOffsets: new Map(), data }).catch(() => {});
    return true;
  }
}
