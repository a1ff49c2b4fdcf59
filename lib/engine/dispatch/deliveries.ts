/** Gives the records of a pipeline with `exactlyOnce` the ids that they keep in every attempt. */
import { hash } from "node:crypto";
import type { Millis } from "../../base/mod.ts";
import type { Partition, Slice } from "../buffer/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import {
  type Delivery,
  type DeliveryId,
  findDeliveryId,
  type Owner,
  type StepRecord,
} from "../../model/record/mod.ts";
import type { LoadedRecords } from "../store/loaded_records.ts";
import { findBuiltInSource, inputOf, splitVersionOf } from "../catalog/mod.ts";

/** Of one pipeline on one node. */
export class Deliveries {
  /** How often batches of each partition were loaded again. */
  readonly #repeats = new WeakMap<Partition, number>();

  constructor(
    private readonly plane: Pick<ControlPlane, "localState">,
    private readonly startedAt: Millis,
  ) {}

  onRepeat(lane: Partition): void {
    this.#repeats.set(lane, (this.#repeats.get(lane) ?? 0) + 1);
  }

  /** `records`: those of the slice. */
  of(
    spec: PipelineSpec,
    lane: Partition,
    slice: Slice,
    records: LoadedRecords,
  ): Delivery {
    const splitVersion = splitVersionOf(spec);
    if (slice.log !== lane.numbered) {
      const ids = records.toArray().map((it) => idWithoutNumber(lane, it));
      return { idAt: (index) => ids[index] as DeliveryId, splitVersion, owner: undefined };
    }
    const { sourceId, number: partition } = lane;
    const { resetRevision: generation = 0 } =
      this.plane.localState.offsets.get(sourceId)?.get(partition) ?? {};
    const input = inputOf(findBuiltInSource(spec, sourceId), partition);
    const numbering = { sourceId, partition, input, generation };
    const numbers = new BigUint64Array(records.length);
    let index = 0;
    for (const { run, from, to } of slice.parts) {
      for (let i = from; i < to; i++) numbers[index++] = run.numberAt(i);
    }
    return {
      idAt: (at) => ({ numbering, number: numbers[at] as bigint, part: "" }),
      splitVersion,
      owner: this.#ownerOf(lane),
    };
  }

  #ownerOf(lane: Partition): Owner {
    const { epoch, committedOffset } = lane;
    const attemptOf = () => `${epoch}/${this.startedAt}/${this.#repeats.get(lane) ?? 0}`;
    return {
      epoch,
      get committedOffset() {
        return lane.epoch === epoch ? lane.committedOffset : committedOffset;
      },
      get attempt() {
        return attemptOf();
      },
    };
  }
}

/** A record from before the option was set is known by its bytes. */
function idWithoutNumber(
  { sourceId, number: partition }: Partition,
  record: StepRecord,
): DeliveryId {
  return findDeliveryId(record.bytes) ?? {
    numbering: { sourceId, partition, input: "", generation: -1 },
    number: record.sequenceNumber,
    part: `#${hash("sha256", record.bytes, "base64url").slice(0, 16)}`,
  };
}
