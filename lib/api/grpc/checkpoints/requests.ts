/** Converts CheckpointService requests; throws `invalid_argument` that lists all errors. */
import {
  CHECKPOINT_LIMITS,
  invalidArgument,
  REQUEST_LIMITS,
  type Timestamp,
} from "../../../base/mod.ts";
import type { NewCheckpoint } from "../../../cluster/node/api.ts";
import type {
  CommitGroupOffset,
  CommitOffset,
  DeleteCheckpoint,
  OffsetsBySource,
  ReportWatermark,
} from "../../../cluster/state/mod.ts";
import type { CommitGroupOffsetRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/CommitGroupOffsetRequest.ts";
import type { CommitOffsetRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/CommitOffsetRequest.ts";
import type { DeleteCheckpointRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/DeleteCheckpointRequest.ts";
import type { DeleteOffsetsRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/DeleteOffsetsRequest.ts";
import type { GetGroupOffsetsRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/GetGroupOffsetsRequest.ts";
import type { GetOffsetRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/GetOffsetRequest.ts";
import type { WatermarkRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/WatermarkRequest.ts";
import type { Timestamp__Output } from "../../../../proto/gen/google/protobuf/Timestamp.ts";
import type { ListSourcesRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/ListSourcesRequest.ts";
import type { PartitionOffsets__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/PartitionOffsets.ts";
import type { SaveCheckpointRequest__Output } from "../../../../proto/gen/conveyor_etl/checkpoint/SaveCheckpointRequest.ts";
import {
  checkByteLength,
  checkCount,
  checkId,
  checkName,
  checkPageSize,
  checkTimestamp,
  mapEntryPath,
  RequestErrors,
} from "../rpc/validation.ts";

export function parseCommitOffset(request: CommitOffsetRequest__Output): CommitOffset {
  const errors = new RequestErrors();
  checkId(errors, "source_id", request.source_id);
  const timestamp = parseTimestamp(errors, "timestamp", request.timestamp);
  errors.throwIfAny();
  return {
    type: "commit_offset",
    sourceId: request.source_id,
    partition: request.partition,
    offset: BigInt(request.offset),
    timestamp,
    reset: request.reset,
  };
}

export function parseSourcesQuery({ limit, after }: Omit<ListSourcesRequest__Output, "name">): {
  readonly limit: number;
  readonly after: string;
} {
  const { sourcePageSize } = CHECKPOINT_LIMITS;
  const errors = new RequestErrors();
  checkPageSize(errors, limit, sourcePageSize);
  checkByteLength(errors, "after", after, REQUEST_LIMITS.idBytes);
  errors.throwIfAny();
  return { limit: limit || sourcePageSize, after };
}

export function parseCommitGroupOffset(
  request: CommitGroupOffsetRequest__Output,
): CommitGroupOffset {
  const errors = new RequestErrors();
  checkId(errors, "group_id", request.group_id);
  checkId(errors, "source_id", request.source_id);
  checkName(errors, "service_id", request.service_id);
  const timestamp = parseTimestamp(errors, "timestamp", request.timestamp);
  errors.throwIfAny();
  return {
    type: "commit_group_offset",
    groupId: request.group_id,
    sourceId: request.source_id,
    partition: request.partition,
    offset: BigInt(request.offset),
    timestamp,
    reset: request.reset,
    serviceId: request.service_id,
    generation: BigInt(request.generation),
  };
}

export function parseReportWatermark({ watermark }: WatermarkRequest__Output): ReportWatermark {
  const errors = new RequestErrors();
  if (watermark === null) throw invalidArgument([{ path: "watermark", message: "is missing" }]);
  checkId(errors, "watermark.source_id", watermark.source_id);
  const timestamp = parseTimestamp(errors, "watermark.timestamp", watermark.timestamp);
  errors.throwIfAny();
  return {
    type: "report_watermark",
    sourceId: watermark.source_id,
    partition: watermark.partition,
    position: BigInt(watermark.position),
    timestamp,
  };
}

/** For GetSourceOffset and GetWatermark; without a partition, all are returned. */
export type PartitionQuery = { readonly sourceId: string; readonly partition: number | undefined };

export function parsePartitionQuery(
  request: GetOffsetRequest__Output | DeleteOffsetsRequest__Output,
): PartitionQuery {
  const errors = new RequestErrors();
  checkId(errors, "source_id", request.source_id);
  errors.throwIfAny();
  return { sourceId: request.source_id, partition: request.partition };
}

export type GroupOffsetsQuery = { readonly groupId: string; readonly sourceId: string | undefined };

export function parseGroupOffsetsQuery(request: GetGroupOffsetsRequest__Output): GroupOffsetsQuery {
  const errors = new RequestErrors();
  checkId(errors, "group_id", request.group_id);
  if (request.source_id !== undefined) checkId(errors, "source_id", request.source_id);
  errors.throwIfAny();
  return { groupId: request.group_id, sourceId: request.source_id };
}

export function parseNewCheckpoint(request: SaveCheckpointRequest__Output): NewCheckpoint {
  const errors = new RequestErrors();
  checkId(errors, "service_id", request.service_id);
  checkName(errors, "checkpoint_id", request.checkpoint_id);
  const sourceOffsets = parseOffsets(errors, "source_offsets", request.source_offsets);
  const fence = parseFence(errors, request.registration_id);
  errors.throwIfAny();
  const { service_id: serviceId, checkpoint_id: checkpointId, data } = request;
  return { serviceId, checkpointId, data, sourceOffsets, ...fence };
}

export function parseDeleteCheckpoint(request: DeleteCheckpointRequest__Output): DeleteCheckpoint {
  const errors = new RequestErrors();
  checkId(errors, "service_id", request.service_id);
  const fence = parseFence(errors, request.registration_id);
  errors.throwIfAny();
  return { type: "delete_checkpoint", serviceId: request.service_id, ...fence };
}

function parseFence(errors: RequestErrors, registrationId: string): { registrationId?: string } {
  checkName(errors, "registration_id", registrationId);
  return registrationId === "" ? {} : { registrationId };
}

function parseOffsets(
  errors: RequestErrors,
  path: string,
  given: Readonly<Record<string, PartitionOffsets__Output>>,
): OffsetsBySource {
  const offsetsBySource = new Map<string, ReadonlyMap<number, bigint>>();
  const sources = Object.entries(given);
  if (!checkCount(errors, path, sources.length, REQUEST_LIMITS.listItems)) return offsetsBySource;
  let count = 0;
  for (const [sourceId, { offsets }] of sources) {
    checkId(errors, mapEntryPath(path, sourceId), sourceId);
    const partitions = Object.entries(offsets);
    count += partitions.length;
    if (count > REQUEST_LIMITS.checkpointOffsets) continue;
    const entries = partitions.map(([key, offset]) => [Number(key), BigInt(offset)] as const);
    offsetsBySource.set(sourceId, new Map(entries));
  }
  checkCount(errors, `${path}.offsets`, count, REQUEST_LIMITS.checkpointOffsets);
  return offsetsBySource;
}

function parseTimestamp(
  errors: RequestErrors,
  path: string,
  given: Timestamp__Output | null,
): Timestamp | undefined {
  if (given === null) return undefined;
  checkTimestamp(errors, path, given);
  return { seconds: BigInt(given.seconds), nanos: given.nanos };
}
