/** Decodes a snapshot. See `record_format.ts`. */
import { StateParts } from "../state_parts.ts";
import { ConveyorError, FatalError } from "../../../base/mod.ts";
import { CheckpointReader, STORED_OFFSET, STORED_WATERMARK } from "../checkpoints/codec.ts";
import { DecodeError, FieldReader } from "../encoding/record_codec.ts";
import { describeNewerFeatures, FEATURE_VERSION } from "../features/feature_version.ts";
import { GroupReader } from "../groups/codec.ts";
import { JobReader } from "../jobs/job_reader.ts";
import { LAST_RECORD, STORED_ALERT, STORED_LOSSES } from "../problems/codec.ts";
import { STORED_NOTICES } from "../notices/codec.ts";
import { STORED_PIPELINE } from "../pipelines/codec.ts";
import { FORGOTTEN } from "../retention/codec.ts";
import { STORED_SERVICE } from "../services/codec.ts";
import { setOwnedPartitions } from "../services/owned_partitions.ts";
import type { GroupPartitions } from "../services/service.ts";
import type { StoredAssignment } from "../sidecars/assignment_table.ts";
import { STORED_ASSIGNMENT, STORED_SIDECAR } from "../sidecars/codec.ts";
import type { Sidecar } from "../sidecars/sidecar.ts";
import {
  COUNTS,
  DELETION,
  ENDS,
  LOSSES,
  NODE,
  OwnershipReader,
  POSITION,
  REPLAYS,
  STORED_PRESENCE,
  STORED_WORKERS,
} from "../sources/codec.ts";
import type { Presence } from "../sources/presence.ts";
import type { SourceOffset } from "../sources/source_offset_table.ts";
import { ReplicatedState } from "../state.ts";
import { STORED_TOKEN } from "../tokens/codec.ts";
import { type EventHistory, EventHistoryReader } from "./event_history.ts";
import { KIND, LENGTH_BYTES, recordLength, SNAPSHOT_VERSION } from "./record_format.ts";

/** Restores a state from the chunks of its snapshot, of any size. */
export class SnapshotDecoder {
  /** A record of which only a part has arrived. */
  #partial: Uint8Array = new Uint8Array(64 * 1024);
  #partialLength = 0;
  #version: number | undefined;
  #head: { readonly revision: number; readonly time: number } | undefined;
  #hasEnded = false;
  /** Records between HEAD and END. */
  #recordCount = 0;
  readonly #parts = new StateParts();
  readonly #presences: Presence[] = [];
  readonly #ownerships = new OwnershipReader();
  #history: EventHistoryReader | undefined;
  /** Set while members of a group are missing. */
  #group: GroupReader | undefined;
  /** By service, in code-unit order of the group ids. */
  readonly #ownedPartitions = new Map<string, GroupPartitions[]>();
  readonly #checkpoints = new CheckpointReader(this.#parts.checkpoints);
  readonly #jobs = new JobReader(this.#parts.jobs);
  /** Added to their table at the end, because assignments refer to other sidecars. */
  readonly #sidecars: Sidecar[] = [];
  readonly #assignments: StoredAssignment[] = [];

  /** Throws ConveyorError `data_loss` for invalid bytes, FatalError for a newer format. */
  push(chunk: Uint8Array): void {
    try {
      this.#decode(chunk);
    } catch (error) {
      this.#hasEnded = false;
      throw asDataLoss(error);
    }
  }

  /** Call after the last chunk. Throws ConveyorError `data_loss` if the snapshot is incomplete. */
  finish(): ReplicatedState {
    const head = this.#head;
    if (head === undefined || !this.#hasEnded || this.#partialLength > 0) {
      throw asDataLoss(new DecodeError("it is incomplete"));
    }
    if (!this.#restoreSidecars()) {
      throw asDataLoss(new DecodeError("assignments do not match pipelines and sidecars"));
    }
    return new ReplicatedState({ ...this.#parts, ...head, presences: this.#presences });
  }

  /** The latest events before the snapshot, if it has them. Call after the last chunk. */
  get history(): EventHistory {
    if (this.#history === undefined) {
      return { afterRevision: this.#head?.revision ?? 0, events: [] };
    }
    const { afterRevision, events } = this.#history;
    return { afterRevision, events };
  }

  /** Reads complete records in place, and copies only those that are split between chunks. */
  #decode(chunk: Uint8Array): void {
    let rest = chunk;
    if (this.#version === undefined && rest.length > 0) {
      this.#version = checkVersion(rest[0]);
      rest = rest.subarray(1);
    }
    while (rest.length > 0) {
      const length = this.#partialLength === 0 ? recordLength(rest) : Infinity;
      if (length <= rest.length) {
        this.#readRecord(rest.subarray(LENGTH_BYTES, length));
        rest = rest.subarray(length);
      } else {
        rest = this.#completePartial(rest);
      }
    }
  }

  /** Returns the bytes after the partial record. */
  #completePartial(bytes: Uint8Array): Uint8Array {
    const wanted = this.#partialLength < LENGTH_BYTES
      ? LENGTH_BYTES
      : recordLength(this.#partialBytes());
    const part = bytes.subarray(0, wanted - this.#partialLength);
    this.#reservePartial(this.#partialLength + part.length);
    this.#partial.set(part, this.#partialLength);
    this.#partialLength += part.length;
    const isComplete = this.#partialLength >= LENGTH_BYTES &&
      this.#partialLength === recordLength(this.#partialBytes());
    if (isComplete) {
      const record = this.#partialBytes().subarray(LENGTH_BYTES);
      this.#partialLength = 0;
      this.#readRecord(record);
    }
    return bytes.subarray(part.length);
  }

  #partialBytes(): Uint8Array {
    return this.#partial.subarray(0, this.#partialLength);
  }

  #reservePartial(length: number): void {
    if (length <= this.#partial.length) return;
    const larger = new Uint8Array(length * 2);
    larger.set(this.#partialBytes());
    this.#partial = larger;
  }

  #readRecord(bytes: Uint8Array): void {
    const fields = FieldReader.decode(bytes);
    const kind = fields.integer();
    if (this.#hasEnded) throw new DecodeError("it has records after its end");
    if ((kind === KIND.HEAD) !== (this.#head === undefined)) {
      throw new DecodeError("its head is missing or duplicated");
    }
    if (this.#checkpoints.expectsData && kind !== KIND.CHECKPOINT_DATA) {
      throw new DecodeError("data of a checkpoint is missing");
    }
    if (kind === KIND.HEAD) {
      this.#head = { revision: fields.integer(), time: fields.number() };
    } else if (kind === KIND.END) {
      this.#checkCount(fields.integer());
      this.#restoreOwnedPartitions();
      this.#hasEnded = true;
    } else {
      this.#readContent(kind, fields);
      this.#recordCount++;
    }
    fields.expectEnd();
  }

  #readContent(kind: number, fields: FieldReader): void {
    const { services, pipelines, offsets, watermarks, groupOffsets, removedNodes, tokens } = this
      .#parts;
    const { retention } = this.#parts;
    switch (kind) {
      case KIND.SERVICE:
        return services.put(STORED_SERVICE.read(fields));
      case KIND.PIPELINE:
        return pipelines.put(STORED_PIPELINE.read(fields));
      case KIND.JOB:
        return this.#jobs.readHead(fields);
      case KIND.JOB_LETTER:
        return this.#jobs.readLetter(fields);
      case KIND.JOB_CHUNK:
        return this.#jobs.readChunk(fields);
      case KIND.LOSSES: {
        const losses = STORED_LOSSES.read(fields);
        return void this.#parts.losses.set(losses.pipelineId, losses);
      }
      case KIND.ALERT: {
        const alert = STORED_ALERT.read(fields);
        return void this.#parts.alerts.set(alert.id, alert);
      }
      case KIND.LAST_RECORD: {
        const { pipelineId, at } = LAST_RECORD.read(fields);
        return void this.#parts.lastRecordTimes.set(pipelineId, at);
      }
      case KIND.NOTICES: {
        const notices = STORED_NOTICES.read(fields);
        return void this.#parts.notices.set(notices.pipelineId, notices);
      }
      case KIND.OFFSET:
        return offsets.put(fields.string(), fields.integer(), this.#readSourceOffset(fields));
      case KIND.EPOCH_ENDS:
        return this.#readEpochEnds(fields);
      case KIND.COPIES:
      case KIND.VOTER_MARK:
        return this.#readCopies(kind, fields);
      case KIND.WORKERS:
        return void (removedNodes.workers = STORED_WORKERS.read(fields));
      case KIND.REMOVED_NODE:
        return removedNodes.add(NODE.read(fields));
      case KIND.REMOVED_UNSTARTED_NODE:
        return removedNodes.add(NODE.read(fields), true);
      case KIND.LOST_RECORDS:
        return removedNodes.lost.put(fields.string(), fields.integer(), LOSSES.read(fields));
      case KIND.FINISHED_COUNTS:
        return this.#parts.finishedCounts.put(NODE.read(fields), COUNTS.read(fields));
      case KIND.DELETED_OFFSETS:
        return this.#parts.tombstones.addDeletion(DELETION.read(fields));
      case KIND.FINISHED_REPLAYS:
        return this.#parts.tombstones.addReplays(NODE.read(fields), REPLAYS.read(fields));
      case KIND.PRESENCE:
        return void this.#presences.push(STORED_PRESENCE.read(fields));
      case KIND.DISK_STAMP:
        return void this.#parts.diskStamps.set(NODE.read(fields), fields.integer());
      case KIND.WATERMARK:
        return watermarks.put(fields.string(), fields.integer(), STORED_WATERMARK.read(fields));
      case KIND.GROUP_OFFSET:
        return groupOffsets.update(fields.string(), (table) => {
          table.put(fields.string(), fields.integer(), STORED_OFFSET.read(fields));
        });
      case KIND.GROUP:
        this.#checkGroupComplete();
        this.#group = new GroupReader(fields);
        return;
      case KIND.GROUP_MEMBER:
        return this.#readMember(fields);
      case KIND.CHECKPOINT:
        return this.#checkpoints.readCheckpoint(fields);
      case KIND.CHECKPOINT_DATA:
        return this.#checkpoints.readData(fields);
      case KIND.UPLOAD:
        return this.#checkpoints.readUpload(fields);
      case KIND.EVENT_HISTORY:
        // Events refer to the final records of services.
        this.#checkGroupComplete();
        this.#restoreOwnedPartitions();
        this.#history = new EventHistoryReader(fields.integer(), (id) => services.get(id));
        return;
      case KIND.EVENT:
        if (this.#history === undefined) throw new DecodeError("an event precedes the history");
        return this.#history.read(fields);
      case KIND.SIDECAR:
        return this.#readSidecar(fields);
      case KIND.FEATURES:
        return this.#readFeatureVersion(fields);
      case KIND.TOKEN:
        return tokens.put(STORED_TOKEN.read(fields));
      case KIND.GONE_INPUT:
        return this.#readGoneInput(fields);
      case KIND.IDLE_GROUP:
        return void retention.idleGroups.set(fields.string(), fields.number());
      case KIND.EXPIRED_TOKEN:
        return void retention.expiredTokens.set(fields.string(), fields.number());
      case KIND.FORGOTTEN:
        return void retention.forgotten.set(fields.string(), FORGOTTEN.read(fields));
      default:
        throw new DecodeError(`record kind ${kind} is unknown`);
    }
  }

  #readFeatureVersion(fields: FieldReader): void {
    const version = fields.integer();
    if (version > FEATURE_VERSION) throw new FatalError(describeNewerFeatures(version));
    this.#parts.featureVersion = version;
    if (fields.hasMore) this.#parts.contentKeysAt = fields.number();
  }

  #readSourceOffset(fields: FieldReader): SourceOffset {
    const committed = STORED_OFFSET.read(fields);
    // Version 0.1.0 had no owners.
    const ownership = fields.hasMore ? this.#ownerships.read(fields) : undefined;
    const position = fields.hasMore ? POSITION.read(fields) : undefined;
    return {
      ...committed,
      ...(ownership !== undefined && { ownership }),
      ...(position !== undefined && { position }),
    };
  }

  #readEpochEnds(fields: FieldReader): void {
    const { offsets } = this.#parts;
    const sourceId = fields.string();
    const partition = fields.integer();
    const offset = offsets.get(sourceId)?.get(partition);
    if (offset === undefined) throw new DecodeError("epochs end in an unknown partition");
    offsets.put(sourceId, partition, { ...offset, epochEnds: ENDS.read(fields) });
  }

  #readGoneInput(fields: FieldReader): void {
    const { offsets } = this.#parts;
    const sourceId = fields.string();
    const partition = fields.integer();
    const offset = offsets.get(sourceId)?.get(partition);
    if (offset === undefined) throw new DecodeError("the input of an unknown partition is gone");
    offsets.put(sourceId, partition, { ...offset, goneAt: fields.number() });
  }

  #readCopies(kind: number, fields: FieldReader): void {
    const { offsets } = this.#parts;
    const sourceId = fields.string();
    const partition = fields.integer();
    const offset = offsets.get(sourceId)?.get(partition);
    if (offset?.ownership === undefined) throw new DecodeError("copies of an unknown partition");
    const ownership = kind === KIND.COPIES
      ? this.#ownerships.withCopies(offset.ownership, fields)
      : this.#ownerships.withVoterMark(offset.ownership, fields.integer());
    offsets.put(sourceId, partition, { ...offset, ownership });
  }

  #readMember(fields: FieldReader): void {
    if (this.#group === undefined) throw new DecodeError("a member does not belong to a group");
    const group = this.#group.addMember(fields);
    if (group === undefined) return;
    this.#group = undefined;
    this.#parts.groups.put(group);
    const { groupId } = group;
    for (const { serviceId, owned: partitions } of group.members) {
      if (this.#parts.services.get(serviceId) === undefined) {
        throw new DecodeError("a group member is not a service");
      }
      if (partitions.length === 0) continue;
      const known = this.#ownedPartitions.get(serviceId);
      if (known === undefined) this.#ownedPartitions.set(serviceId, [{ groupId, partitions }]);
      else known.push({ groupId, partitions });
    }
  }

  /** Updates each service only once, since it may be in many groups. */
  #restoreOwnedPartitions(): void {
    const { services } = this.#parts;
    for (const [serviceId, owned] of this.#ownedPartitions) {
      services.put(setOwnedPartitions(services.get(serviceId)!, owned));
    }
    this.#ownedPartitions.clear();
  }

  #checkGroupComplete(): void {
    if (this.#group !== undefined) throw new DecodeError("members of a group are missing");
  }

  #restoreSidecars(): boolean {
    const { sidecars, pipelines } = this.#parts;
    const enabled = pipelines.toArray().map(({ spec }) => spec).filter((spec) => spec.enabled);
    return sidecars.restore(enabled, this.#sidecars, this.#assignments);
  }

  #readSidecar(fields: FieldReader): void {
    const content = fields.integer();
    if (content === KIND.SIDECAR_RECORD) this.#sidecars.push(STORED_SIDECAR.read(fields));
    else if (content === KIND.SIDECAR_ASSIGNMENT) {
      this.#assignments.push(STORED_ASSIGNMENT.read(fields));
    } else throw new DecodeError(`sidecar record of unknown kind ${content}`);
  }

  #checkCount(count: number): void {
    this.#checkGroupComplete();
    this.#jobs.checkComplete();
    if (count === this.#recordCount) return;
    throw new DecodeError(`it has ${this.#recordCount} records instead of ${count}`);
  }
}

function checkVersion(version: number | undefined): number {
  if (version === SNAPSHOT_VERSION) return version;
  if (version === undefined || version < SNAPSHOT_VERSION) {
    throw new DecodeError(`format version ${version} does not exist`);
  }
  throw new FatalError(
    `a newer version wrote the snapshot: format version ${version} is not supported; this node ` +
      `supports version ${SNAPSHOT_VERSION}`,
  );
}

function asDataLoss(error: unknown): unknown {
  if (!(error instanceof DecodeError)) return error;
  return new ConveyorError("data_loss", `the snapshot is damaged: ${error.message}`);
}
