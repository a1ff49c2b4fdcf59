import type { ControlPlane } from "../../cluster/node/api.ts";
import {
  type NamedPartition,
  type PartitionPause,
  type PausePipeline,
  type Pipeline,
  publicSourceOf,
  WHOLE_PIPELINE,
} from "../../cluster/state/mod.ts";
import { type Partition, partitionKey } from "../buffer/mod.ts";
import type { StageStatus } from "./core/mod.ts";
import type { NodeParts } from "../node_parts.ts";

export type PipelinePausesOptions = Pick<NodeParts, "clock" | "logger"> & {
  readonly plane: Pick<ControlPlane, "localState">;
  readonly events: { replicatePause(command: PausePipeline): Promise<void> };
};

/** The pauses of a pipeline on this node: the replicated ones, and those that it is still proposing. */
export class PipelinePauses {
  #stored: Pipeline | undefined;
  /** Reasons by stage. */
  readonly #pendingStages = new Map<string, string>();
  readonly #pendingPartitions = new Set<PartitionPause>();
  /** By `Partition.key`, the oldest first. */
  #partitions: ReadonlyMap<string, PartitionPause> = new Map();

  constructor(
    private readonly pipelineId: string,
    private readonly options: PipelinePausesOptions,
  ) {}

  get partitions(): IteratorObject<PartitionPause> {
    return this.#partitions.values();
  }

  has({ key }: Partition): boolean {
    return this.#partitions.has(key);
  }

  /** Returns the pauses of partitions that have ended. */
  update(stored: Pipeline | undefined): PartitionPause[] {
    const before = this.#partitions;
    const all = [...stored?.partitionPauses ?? [], ...this.#pendingPartitions];
    this.#stored = stored;
    this.#partitions = new Map(all.map((it) => [partitionKey(it.sourceId, it.partition), it]));
    return [...before].flatMap(([key, pause]) => this.#partitions.has(key) ? [] : pause);
  }

  /** Resolves when the pause is replicated. Without `lane`, it is for the whole stage. */
  async add(stageId: string, reason: string, lane: Partition | undefined): Promise<void> {
    const { pipelineId, options: { clock, logger, events } } = this;
    const command = { type: "pause_pipeline", pipelineId, stageId, reason } as const;
    const fields = { pipeline: pipelineId, stage: stageId, reason };
    if (lane === undefined) {
      logger.error("stage paused itself", fields);
      this.#pendingStages.set(stageId, reason);
      await events.replicatePause(command);
      return void this.#pendingStages.delete(stageId);
    }
    const only = { sourceId: lane.sourceId, partition: lane.number, name: lane.name };
    const pause = { ...only, stageId, reason, since: clock.wall() };
    logger.error("stage paused itself", { ...fields, only: describePartition(only) });
    this.#pendingPartitions.add(pause);
    this.#partitions = new Map([...this.#partitions, [lane.key, pause]]);
    await events.replicatePause({ ...command, only });
    this.#pendingPartitions.delete(pause);
  }

  /** Why the stage gets no records of any partition. */
  reasonOf(stageId: string): string | undefined {
    const pauses = this.#stored?.pauses;
    const reason = this.#pendingStages.get(stageId) ??
      (pauses?.get(WHOLE_PIPELINE) ?? pauses?.get(stageId))?.reason;
    return reason === undefined ? undefined : reason === "" ? "paused" : `paused: ${reason}`;
  }

  /** Names the partitions that the stage has paused. */
  blockageOf(stageId: string): StageStatus["blockage"] {
    const [first, ...others] = this.partitions.filter((it) => it.stageId === stageId);
    if (first === undefined) return undefined;
    const more = others.length > 0 ? ` and ${others.length} more` : "";
    const scope = `for ${describePartition(first)}${more}, until "resume pipeline"`;
    const reason = `paused: ${first.reason} (${scope})`;
    return { kind: "paused", reason, since: first.since };
  }
}

export function describePartition({ sourceId, partition, name }: NamedPartition): string {
  return name || `partition ${partition} of ${publicSourceOf(sourceId)}`;
}
