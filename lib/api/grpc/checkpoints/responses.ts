import { Buffer } from "node:buffer";
import { ConveyorError, type Timestamp } from "../../../base/mod.ts";
import type {
  Checkpoint,
  CommittedOffset,
  Ownership,
  PartitionWatermark,
  PipelineCheckpoints,
  SourceOffset,
  SourceWatermarks,
} from "../../../cluster/state/mod.ts";
import type { GetCheckpointResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetCheckpointResponse.ts";
import type { GetOffsetResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetOffsetResponse.ts";
import type { GetPipelineCheckpointsResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetPipelineCheckpointsResponse.ts";
import type { GetWatermarkResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetWatermarkResponse.ts";
import type { PartitionOffsets } from "../../../../proto/gen/conveyor_etl/checkpoint/PartitionOffsets.ts";
import type { PartitionOwner } from "../../../../proto/gen/conveyor_etl/checkpoint/PartitionOwner.ts";
import type { Watermark as WireWatermark } from "../../../../proto/gen/conveyor_etl/common/Watermark.ts";
import type { Timestamp as WireTimestamp } from "../../../../proto/gen/google/protobuf/Timestamp.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import type { CheckpointInfo } from "../../../../proto/gen/conveyor_etl/checkpoint/CheckpointInfo.ts";

type OffsetsByPartition = ReadonlyMap<number, CommittedOffset>;

export function toGetOffsetResponse(
  committed: ReadonlyMap<number, SourceOffset>,
): GetOffsetResponse {
  const timestamps = [...committed].flatMap(([partition, { timestamp }]) =>
    timestamp === undefined ? [] : [[partition, toExactTimestamp(timestamp)] as const]
  );
  const owners = [...committed].flatMap(([partition, { ownership }]) =>
    ownership === undefined ? [] : [[partition, toPartitionOwner(ownership)] as const]
  );
  const { offsets } = toPartitionOffsets(committed);
  return {
    ...(offsets && { offsets }),
    timestamps: Object.fromEntries(timestamps),
    owners: Object.fromEntries(owners),
  };
}

function toPartitionOwner({ owner, earlier }: Ownership): PartitionOwner {
  return { node_id: owner ?? 0, earlier: [...earlier] };
}

export function toOffsetsBySource(
  sources: ReadonlyMap<string, OffsetsByPartition>,
): Record<string, PartitionOffsets> {
  const entries = [...sources].map(([id, committed]) =>
    [id, toPartitionOffsets(committed)] as const
  );
  return Object.fromEntries(entries);
}

function toPartitionOffsets(committed: OffsetsByPartition): PartitionOffsets {
  const offsets = [...committed].map(([key, { offset }]) => [key, String(offset)] as const);
  return { offsets: Object.fromEntries(offsets) };
}

export function toGetCheckpointResponse(checkpoint: Checkpoint): GetCheckpointResponse {
  return { ...toCheckpointInfo(checkpoint), found: true, data: Buffer.concat(checkpoint.data) };
}

export function toCheckpointInfo(checkpoint: Checkpoint): CheckpointInfo {
  const sources = [...checkpoint.sourceOffsets].map(([sourceId, offsets]) => {
    const entries = [...offsets].map(([partition, offset]) => [partition, String(offset)] as const);
    return [sourceId, { offsets: Object.fromEntries(entries) }] as const;
  });
  return {
    service_id: checkpoint.serviceId,
    checkpoint_id: checkpoint.checkpointId,
    data_bytes: checkpoint.data.reduce((sum, { length }) => sum + length, 0),
    source_offsets: Object.fromEntries(sources),
    created_at: toTimestamp(checkpoint.createdAt),
  };
}

/** Throws `resource_exhausted` if the data of all checkpoints exceeds `maxBytes`. */
export function toPipelineCheckpointsResponse(
  { checkpoints, offsets, watermarks }: PipelineCheckpoints,
  maxBytes: number,
): GetPipelineCheckpointsResponse {
  let bytes = 0;
  for (const { data } of checkpoints) for (const { length } of data) bytes += length;
  if (bytes > maxBytes) {
    const message = `the pipeline's checkpoints are ${bytes} bytes, the limit is ${maxBytes} ` +
      "(grpc.max_message_size); use GetCheckpoint for each service";
    throw new ConveyorError("resource_exhausted", message);
  }
  return {
    service_checkpoints: checkpoints.map(({ serviceId, checkpointId, data, createdAt }) => ({
      service_id: serviceId,
      checkpoint_id: checkpointId,
      data: Buffer.concat(data),
      created_at: toTimestamp(createdAt),
    })),
    source_offsets: toOffsetsBySource(offsets),
    watermarks: [...watermarks].flatMap(([sourceId, { watermarks }]) =>
      watermarks.map((watermark) => toWatermark(sourceId, watermark))
    ),
  };
}

export function toGetWatermarkResponse(
  sourceId: string,
  { watermarks, global }: SourceWatermarks,
): GetWatermarkResponse {
  return {
    watermarks: watermarks.map((watermark) => toWatermark(sourceId, watermark)),
    global_watermark: global === undefined ? null : toWatermark(sourceId, global),
  };
}

export function toWatermark(
  sourceId: string,
  { partition, position, timestamp }: PartitionWatermark,
): WireWatermark {
  return {
    source_id: sourceId,
    partition,
    position: String(position),
    timestamp: timestamp === undefined ? null : toExactTimestamp(timestamp),
  };
}

function toExactTimestamp({ seconds, nanos }: Timestamp): WireTimestamp {
  return { seconds: String(seconds), nanos };
}
