import type { Partition } from "./buffer/mod.ts";
import type { NodeParts } from "./node_parts.ts";
import type { PipelineView } from "./routing/pipeline_view.ts";
import type { Audiences } from "./store/audiences.ts";
import type { DeadLetterIndex } from "./store/dead_letter_index.ts";
import type { IdempotencyKeyLog } from "./store/idempotency_key_log.ts";
import type { RecordWriter } from "./store/record_writer.ts";
import type { StoreRepair } from "./store/store_repair.ts";

/** Changes of a partition that other parts wait for. `RecordRouter` wakes those parts. */
export type PartitionEvents = {
  /** The partition has new records for these pipelines, or records that this node must not deliver any more. */
  readonly onRecords: (partition: Partition, pipelineIds: Iterable<string>) => void;
  /** A source has to wait because these pipelines, or the node, are full. */
  readonly onFull: (pipelineIds: Iterable<string>) => void;
  /** This node may deliver and commit more records of the partition. */
  readonly onDeliverable: (partition: Partition) => void;
  /** The partition has a new watermark, or more of its records have a copy. */
  readonly onCommittable: (partition: Partition) => void;
  /** The records of the partition have left this node. */
  readonly onHandedOver: (partition: Partition) => void;
};

/** The parts of a node that exist once its record store is recovered. */
export type StoreParts = NodeParts & {
  readonly pipelines: PipelineView;
  readonly audiences: Audiences;
  readonly keys: IdempotencyKeyLog;
  readonly deadLetterIndex: DeadLetterIndex;
  readonly writer: RecordWriter;
  readonly repair: StoreRepair;
  readonly events: PartitionEvents;
};
