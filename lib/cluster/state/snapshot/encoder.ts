/** Encodes the state as a stream of chunks. See `record_format.ts`. */
import {
  CHECKPOINT_HEAD,
  STORED_OFFSET,
  STORED_WATERMARK,
  UPLOAD_HEAD,
} from "../checkpoints/codec.ts";
import type { FrozenCheckpoints } from "../checkpoints/checkpoint_table.ts";
import { sortedPartitions } from "../checkpoints/partition_table.ts";
import { packed } from "../encoding/codec.ts";
import {
  encodeToSharedBuffer,
  type Packed,
  packInteger,
  packNumber,
  packString,
} from "../encoding/record_codec.ts";
import { FIRST_FEATURE_VERSION } from "../features/feature_version.ts";
import { GROUP_HEAD, STORED_MEMBER } from "../groups/codec.ts";
import { JOB_HEAD, STORED_JOB_LETTER } from "../jobs/codec.ts";
import { LAST_RECORD, STORED_ALERT, STORED_LOSSES } from "../problems/codec.ts";
import { STORED_NOTICES } from "../notices/codec.ts";
import { STORED_PIPELINE } from "../pipelines/codec.ts";
import { FORGOTTEN } from "../retention/codec.ts";
import type { FrozenRetention } from "../retention/retention.ts";
import { STORED_SERVICE } from "../services/codec.ts";
import { STORED_ASSIGNMENT, STORED_SIDECAR } from "../sidecars/codec.ts";
import {
  COUNTS,
  DELETION,
  ENDS,
  LOSSES,
  packCopies,
  packOwnership,
  POSITION,
  REPLAYS,
  STORED_PRESENCE,
  STORED_WORKERS,
} from "../sources/codec.ts";
import { STORED_TOKEN } from "../tokens/codec.ts";
import type { FrozenState } from "../state.ts";
import { NO_WORKERS } from "../sources/workers.ts";
import { type EventHistory, packEvents } from "./event_history.ts";
import { KIND, LENGTH_BYTES, SNAPSHOT_VERSION } from "./record_format.ts";

/**
 * Yields chunks of exactly `chunkBytes`, except for the last one. Encodes lazily, so that the caller
 * can do other work between chunks.
 */
export function* encodeSnapshot(
  frozen: FrozenState,
  chunkBytes: number,
  history?: EventHistory,
): Generator<Uint8Array> {
  let chunk = new Uint8Array(chunkBytes);
  let used = 0;
  for (const record of encodeRecords(frozen, history)) {
    for (let offset = 0; offset < record.length;) {
      const part = record.subarray(offset, offset + chunkBytes - used);
      chunk.set(part, used);
      offset += part.length;
      used += part.length;
      if (used < chunkBytes) continue;
      yield chunk;
      chunk = new Uint8Array(chunkBytes);
      used = 0;
    }
  }
  if (used > 0) yield chunk.slice(0, used);
}

/** Yields the version and every record. Each is valid until the next one is requested. */
function* encodeRecords(frozen: FrozenState, history?: EventHistory): Generator<Uint8Array> {
  const encoder = new RecordEncoder();
  yield Uint8Array.of(SNAPSHOT_VERSION);
  yield encoder.encode([KIND.HEAD, packInteger(frozen.revision), packNumber(frozen.time)]);
  let count = 0;
  for (const record of packState(frozen, history)) {
    yield encoder.encode(record);
    count++;
  }
  yield encoder.encode([KIND.END, count]);
}

function* packState(frozen: FrozenState, history?: EventHistory): Generator<Packed> {
  if (frozen.featureVersion > FIRST_FEATURE_VERSION) {
    const times = frozen.contentKeysAt === undefined ? [] : [packNumber(frozen.contentKeysAt)];
    yield [KIND.FEATURES, packInteger(frozen.featureVersion), ...times];
  }
  for (const service of frozen.services) yield packed(STORED_SERVICE, service, KIND.SERVICE);
  for (const pipeline of frozen.pipelines) yield packed(STORED_PIPELINE, pipeline, KIND.PIPELINE);
  for (const job of frozen.jobs) {
    for (const letter of job.letters) yield packed(STORED_JOB_LETTER, letter, KIND.JOB_LETTER);
    for (const chunk of job.memory.chunks) yield [KIND.JOB_CHUNK, chunk];
    yield packed(JOB_HEAD, job, KIND.JOB);
  }
  for (const notices of frozen.notices) yield packed(STORED_NOTICES, notices, KIND.NOTICES);
  for (const losses of frozen.losses) yield packed(STORED_LOSSES, losses, KIND.LOSSES);
  for (const alert of frozen.alerts) yield packed(STORED_ALERT, alert, KIND.ALERT);
  for (const [pipelineId, at] of frozen.lastRecordTimes) {
    yield packed(LAST_RECORD, { pipelineId, at }, KIND.LAST_RECORD);
  }
  for (const [sourceId, partition, committed] of sortedPartitions(frozen.offsets)) {
    const key = [packString(sourceId), packInteger(partition)];
    const { ownership, position, epochEnds, goneAt } = committed;
    const fields = [...packed(STORED_OFFSET, committed, ...key), packOwnership(ownership)];
    yield [KIND.OFFSET, ...fields, ...(position === undefined ? [] : packed(POSITION, position))];
    if (epochEnds !== undefined) yield packed(ENDS, epochEnds, KIND.EPOCH_ENDS, ...key);
    const copies = packCopies(ownership);
    if (copies !== undefined) yield [KIND.COPIES, ...key, ...copies];
    const onVotersAt = ownership?.copies?.onVotersAt;
    if (onVotersAt !== undefined) yield [KIND.VOTER_MARK, ...key, packInteger(onVotersAt)];
    if (goneAt !== undefined) yield [KIND.GONE_INPUT, ...key, packNumber(goneAt)];
  }
  for (const nodeId of frozen.removedNodes.nodeIds) {
    const isUnstarted = frozen.removedNodes.unstartedIds.includes(nodeId);
    yield [isUnstarted ? KIND.REMOVED_UNSTARTED_NODE : KIND.REMOVED_NODE, packInteger(nodeId)];
  }
  for (const [sourceId, partition, losses] of sortedPartitions(frozen.removedNodes.lost)) {
    const key = [packString(sourceId), packInteger(partition)];
    yield packed(LOSSES, losses, KIND.LOST_RECORDS, ...key);
  }
  const { workers } = frozen.removedNodes;
  if (workers.lastId > NO_WORKERS.lastId) yield packed(STORED_WORKERS, workers, KIND.WORKERS);
  for (const presence of frozen.presences) yield packed(STORED_PRESENCE, presence, KIND.PRESENCE);
  for (const [nodeId, stamp] of frozen.diskStamps) {
    yield [KIND.DISK_STAMP, packInteger(nodeId), packInteger(stamp)];
  }
  for (const deletion of frozen.tombstones.offsets) {
    yield packed(DELETION, deletion, KIND.DELETED_OFFSETS);
  }
  for (const [nodeId, replays] of frozen.tombstones.replays) {
    yield packed(REPLAYS, replays, KIND.FINISHED_REPLAYS, packInteger(nodeId));
  }
  for (const { byNode } of frozen.finishedCounts) {
    for (const [nodeId, counts] of byNode) {
      yield packed(COUNTS, counts, KIND.FINISHED_COUNTS, packInteger(nodeId));
    }
  }
  for (const { sidecar, assignments } of frozen.sidecars) {
    yield packed(STORED_SIDECAR, sidecar, KIND.SIDECAR, KIND.SIDECAR_RECORD);
    for (const assignment of assignments) {
      const stored = { ...assignment, sidecarId: sidecar.sidecarId };
      yield packed(STORED_ASSIGNMENT, stored, KIND.SIDECAR, KIND.SIDECAR_ASSIGNMENT);
    }
  }
  for (const [sourceId, partition, watermark] of sortedPartitions(frozen.watermarks)) {
    yield packed(
      STORED_WATERMARK,
      watermark,
      KIND.WATERMARK,
      packString(sourceId),
      packInteger(partition),
    );
  }
  for (const { groupId, sources } of frozen.groupOffsets) {
    for (const [sourceId, partition, committed] of sortedPartitions(sources)) {
      const key = [packString(groupId), packString(sourceId), packInteger(partition)];
      yield packed(STORED_OFFSET, committed, KIND.GROUP_OFFSET, ...key);
    }
  }
  for (const group of frozen.groups) {
    yield packed(GROUP_HEAD, { ...group, memberCount: group.members.length }, KIND.GROUP);
    for (const member of group.members) yield packed(STORED_MEMBER, member, KIND.GROUP_MEMBER);
  }
  for (const token of frozen.tokens) yield packed(STORED_TOKEN, token, KIND.TOKEN);
  yield* packRetention(frozen.retention);
  yield* packCheckpoints(frozen.checkpoints);
  if (history === undefined) return;
  yield [KIND.EVENT_HISTORY, packInteger(history.afterRevision)];
  for (const event of packEvents(history, frozen.services)) yield [KIND.EVENT, ...event];
}

function* packRetention(retention: FrozenRetention): Generator<Packed> {
  for (const [groupId, ageMs] of retention.idleGroups) {
    yield [KIND.IDLE_GROUP, packString(groupId), packNumber(ageMs)];
  }
  for (const [name, ageMs] of retention.expiredTokens) {
    yield [KIND.EXPIRED_TOKEN, packString(name), packNumber(ageMs)];
  }
  for (const [sourceId, forgotten] of retention.forgotten) {
    yield packed(FORGOTTEN, forgotten, KIND.FORGOTTEN, packString(sourceId));
  }
}

/** Data has its own records, so that no single record takes long to encode. */
function* packCheckpoints({ checkpoints, uploads }: FrozenCheckpoints): Generator<Packed> {
  for (const checkpoint of checkpoints) {
    yield packed(
      CHECKPOINT_HEAD,
      { ...checkpoint, chunkCount: checkpoint.data.length },
      KIND.CHECKPOINT,
    );
    for (const chunk of checkpoint.data) yield [KIND.CHECKPOINT_DATA, chunk];
  }
  for (const upload of uploads) {
    yield packed(UPLOAD_HEAD, { ...upload, numbers: [...upload.parts.keys()] }, KIND.UPLOAD);
    for (const part of upload.parts.values()) yield [KIND.CHECKPOINT_DATA, part];
  }
}

/** Reuses one buffer: a large state has too many records for an array each. */
class RecordEncoder {
  #buffer = new Uint8Array(4 * 1024);

  /** Returns the record with its length prefix, valid until the next call. */
  encode(record: Packed): Uint8Array {
    const encoded = encodeToSharedBuffer(record);
    const length = LENGTH_BYTES + encoded.length;
    if (length > this.#buffer.length) this.#buffer = new Uint8Array(2 * length);
    new DataView(this.#buffer.buffer).setUint32(0, encoded.length);
    this.#buffer.set(encoded, LENGTH_BYTES);
    return this.#buffer.subarray(0, length);
  }
}
