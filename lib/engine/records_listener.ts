import type { DeliveryState } from "./balance/core/mod.ts";
import type { Partition } from "./buffer/mod.ts";

/** What delivery waits for. */
export interface RecordsListener {
  /** The partition has new records for these pipelines, or another owner. */
  onRecords(partition: Partition, pipelineIds: Iterable<string>): void;
  /** Sources have to wait, because one of these pipelines or the node is full. */
  onFull(pipelineIds: Iterable<string>): void;
  onPipelinesChanged(): void;
  onServicesChanged(): void;
  /** This node may call services again. */
  onResumed(): void;
  onDeadLetterSpace(): void;
  hasRunner(pipelineId: string): boolean;
  deliveryOf(partition: Partition): DeliveryState;
  /** Called repeatedly while the partition gets ready for another owner. */
  onDeparting(partition: Partition): void;
}
