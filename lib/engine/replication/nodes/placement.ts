import { COPY_LIMITS, type Millis, type NodeId, type Revision } from "../../../base/mod.ts";
import type { Partition } from "../../buffer/mod.ts";
import {
  internalSourceOf,
  isInternalSource,
  isWorker,
  publicSourceOf,
} from "../../../cluster/state/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import { findStep, localSteps } from "../../catalog/mod.ts";
import type { Placement } from "../../intake/push_admitter.ts";
import type { Holders } from "./holders.ts";
import type { StoreParts } from "../../store_parts.ts";

export type CopyPlacementOptions = StoreParts & {
  readonly makesCopies: boolean;
  readonly holders: Holders;
};

/** How long records have waited for the gap of an epoch, and when the last one has asked. */
type KeyWait = { readonly epoch: Revision; readonly waitedMs: Millis; readonly askedAt: Millis };

/** A waiting record asks more often. A longer interval is a pause of this node, in which it has got no keys. */
const LONGEST_STEP_MS: Millis = 500;

/** Decides which records are copied, and under which source they are stored. */
export class CopyPlacement implements Placement {
  readonly #waits = new WeakMap<Partition, KeyWait>();

  constructor(private readonly options: CopyPlacementOptions) {}

  /** Whether any node makes copies. The only voter has no holder, but is that of its workers. */
  get isPossible(): boolean {
    return this.hasHolder || this.hasWorkers;
  }

  get hasWorkers(): boolean {
    return this.options.plane.localState.removedNodes.workers.current.length > 0;
  }

  get isWorker(): boolean {
    return isWorker(this.options.plane.localState.removedNodes.workers, this.options.nodeId);
  }

  /** Whether there is another voter. */
  get hasHolder(): boolean {
    return this.options.holders.all.length > 0;
  }

  /** False for `records.copies: 1`. */
  get isWanted(): boolean {
    return this.options.makesCopies;
  }

  get isOn(): boolean {
    return this.isWanted && this.hasHolder;
  }

  wantsCopies(sourceId: string): boolean {
    if (this.isWorker) return true;
    // Copies cost a built-in source nothing while its records flow, and without them it could not move.
    return this.isPushed(sourceId) ? this.isOn : this.hasHolder && this.needsCopies(sourceId);
  }

  /** False for a built-in source that the next owner reads again from its committed position. */
  needsCopies(sourceId: string): boolean {
    if (this.isPushed(sourceId)) return true;
    const specs = this.#specsOf(sourceId);
    return specs.length > 0 && !specs.some(staysWithOwner);
  }

  /** Whether it is a built-in source whose accepted records can get no copy. */
  isBoundToOwner(sourceId: string): boolean {
    return this.#specsOf(sourceId).some(staysWithOwner) && !this.isPushed(sourceId);
  }

  /** On a worker: the owner for a pipeline with files and without `node`, which dates from a single node. */
  voterFor(sourceId: string): NodeId | undefined {
    const hasFiles = this.isWorker && this.#specsOf(publicSourceOf(sourceId)).some(staysWithOwner);
    return hasFiles ? this.options.holders.all.toSorted((a, b) => a - b)[0] : undefined;
  }

  #specsOf(sourceId: string): PipelineSpec[] {
    const { pipelines, plane: { localState } } = this.options;
    return pipelines.allPipelinesOf(localState, sourceId)
      .flatMap((id) => pipelines.get(id)?.spec ?? []);
  }

  /** Whether a built-in source can have read its records, also one that an edit has removed. */
  mayBeRead(sourceId: string): boolean {
    const { pipelines, plane } = this.options;
    if (isInternalSource(sourceId)) return false;
    return !this.isPushed(sourceId) ||
      pipelines.allPipelinesOf(plane.localState, sourceId).length === 0;
  }

  /** False for a built-in source that runs on the owner of each partition. */
  isPushed(sourceId: string): boolean {
    // No pipeline names it, and records without numbers cannot be read again.
    if (isInternalSource(sourceId)) return true;
    const { pipelines, plane } = this.options;
    const pipelineIds = pipelines.allPipelinesOf(plane.localState, sourceId);
    if (pipelineIds.length === 0) {
      // A source that has lost its pipelines stays what it was.
      const [first] = plane.localState.offsets.get(sourceId)?.values() ?? [];
      return first?.ownership === undefined || first.ownership.copies !== undefined;
    }
    return !pipelineIds.some((id) =>
      pipelines.get(id)?.spec.stages.some(({ stageType, builtin, selector }) => {
        if (stageType !== "source" || selector.serviceName !== sourceId) return false;
        const kind = findStep("source", builtin);
        return kind?.role === "source" && !kind.push;
      })
    );
  }

  /** Once an internal source exists it stays in use, so that its records keep their order. */
  sourceOfUnnumbered(sourceId: string): string {
    const { pipelines, plane: { localState: state } } = this.options;
    const internal = internalSourceOf(sourceId);
    const needsNumbers = state.offsets.get(internal) !== undefined ||
      (this.isOn && !this.isWorker) ||
      ((this.hasWorkers || this.isWorker) && !this.#isOnVoterOnly(sourceId)) ||
      pipelines.allPipelinesOf(state, sourceId).some((id) => pipelines.get(id)?.hasExactlyOnce);
    return needsNumbers ? internal : sourceId;
  }

  /** The only partition of such a source gets numbers with its move to a worker, when it has no records. */
  #isOnVoterOnly(sourceId: string): boolean {
    const { offsets, removedNodes: { workers } } = this.options.plane.localState;
    const [first, second] = offsets.get(sourceId)?.values() ?? [];
    const { owner, copies } = first?.ownership ?? {};
    return second === undefined && owner !== undefined && !copies && !isWorker(workers, owner);
  }

  /** Whether a partition of an internal source waits for records that this node accepted without a number. */
  hasOlderRecords({ sourceId, number }: Partition): boolean {
    if (!isInternalSource(sourceId)) return false;
    const older = this.options.buffer.findPartition(publicSourceOf(sourceId), number);
    return older?.unnumbered.isEmpty === false;
  }

  /** Older records get their numbers first, and other nodes may still bring idempotency keys. */
  mayNumber(partition: Partition): boolean {
    const { clock } = this.options;
    const { epoch } = partition;
    if (this.hasOlderRecords(partition)) return false;
    if (!partition.hasEarlierOwners) return true;
    const now = clock.monotonic();
    const last = this.#waits.get(partition);
    const waitedMs = last?.epoch === epoch
      ? last.waitedMs + Math.min(now - last.askedAt, LONGEST_STEP_MS)
      : 0;
    this.#waits.set(partition, { epoch, waitedMs, askedAt: now });
    return waitedMs >= COPY_LIMITS.keyWaitMs;
  }
}

/** A pipeline with files and without `node` stays with its first owner, which a holder would replace. */
function staysWithOwner(spec: PipelineSpec): boolean {
  return spec.nodeId === 0 && localSteps(spec).length > 0;
}
