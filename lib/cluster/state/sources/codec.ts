/** The stored form of owners of source partitions, and of the commands that change them. */
import { type NodeId, nodeId, STATE_LIMITS } from "../../../base/mod.ts";
import * as c from "../encoding/codec.ts";
import {
  type FieldReader,
  type Packed,
  packInteger,
  packIntegers,
  packList,
  packString,
} from "../encoding/record_codec.ts";
import type { EnrolledWorker, Workers } from "./workers.ts";
import type { PartitionEpoch, PartitionId, PartitionOffset, SourceCommand } from "./commands.ts";
import type { FinishedCounts } from "./finished_counts.ts";
import { COPIES_CHANGES, NEVER_OWNED, type Ownership, withExcused } from "./ownership.ts";
import { type Presence, PRESENCE_EVENTS } from "./presence.ts";
import type { LostRecords } from "./removed_nodes.ts";
import type { EpochEnd, SourcePosition } from "./source_offset_table.ts";
import type { DeletedOffsets, FinishedReplays } from "./tombstones.ts";

export const NODE: c.Codec<NodeId> = c.converted(
  c.integer,
  (id: NodeId) => id,
  (id) => id === 0 ? c.invalid("0 is not a node id") : nodeId(id),
);

export const POSITION: c.Codec<SourcePosition> = c.inline({ sequence: c.uint64, bytes: c.bytes });

export const COUNTS: c.Codec<FinishedCounts> = c.inline({
  pipelineId: c.string,
  delivered: c.integer,
  filtered: c.integer,
  dead: c.signedInteger,
});

export const REPLAYS: c.Codec<readonly FinishedReplays[]> = c.list(
  c.inline<FinishedReplays>({ first: c.integer, last: c.integer, failedAt: c.number }),
);

export const DELETION: c.Codec<DeletedOffsets> = c.inline({
  sourceId: c.string,
  partition: c.nullable(c.integer),
  revision: c.integer,
});

export const STORED_PRESENCE: c.Codec<Presence> = c.inline({
  nodeId: NODE,
  startedAt: c.integer,
  since: c.integer,
  isAway: c.boolean,
});

export const STORED_WORKERS: c.Codec<Workers> = c.inline({
  baseId: c.integer,
  lastId: c.integer,
  current: c.list(
    c.inline<EnrolledWorker>({ nodeId: NODE, incarnation: c.string, uncopiedSince: c.integer }),
  ),
});

export const ENDS: c.Codec<readonly EpochEnd[]> = c.rest(
  c.inline<EpochEnd>({ nodeId: NODE, offset: c.uint64 }),
);

export const LOSSES: c.Codec<readonly LostRecords[]> = c.rest(
  c.inline<LostRecords>({ nodeId: NODE, afterOffset: c.uint64 }),
);

const members = c.list(NODE);
const PARTITIONS = { nodeId: NODE, partitions: entries<PartitionEpoch>({ epoch: c.integer }) };

type Commit = c.ByType<SourceCommand>["commit_partition_offsets"];

/** The positions follow all offsets, by the indexes of these. */
const commit = c.converted(
  c.inline<
    Omit<Commit, "type"> & { readonly positions?: ReadonlyMap<number, SourcePosition> | undefined }
  >({
    nodeId: NODE,
    offsets: entries<Omit<PartitionOffset, "position">>({ epoch: c.integer, offset: c.uint64 }),
    positions: c.tail(c.map(c.integer, POSITION)),
    counts: c.tail(c.list(COUNTS)),
    replays: c.tail(REPLAYS),
    knownRevision: c.tail(c.integer),
  }),
  (command: Commit) => {
    const positions = new Map<number, SourcePosition>();
    command.offsets.forEach(({ position }, i) => position && positions.set(i, position));
    if (command.knownRevision !== undefined) {
      return { counts: [], replays: [], ...command, positions };
    }
    return positions.size > 0 || command.counts ? { ...command, positions } : command;
  },
  ({ positions, ...command }): Commit => {
    const offsets = command.offsets.map((entry, i) => {
      const position = positions?.get(i);
      return position === undefined ? entry : { ...entry, position };
    });
    return { type: "commit_partition_offsets", ...command, offsets };
  },
);

export const SOURCE_COMMANDS: c.CommandCodecs<SourceCommand> = c.byType<SourceCommand>({
  claim_partitions: { ...PARTITIONS, copies: c.tail(c.inline({ isWanted: c.boolean, members })) },
  set_copies: {
    ...PARTITIONS,
    change: c.oneOf(COPIES_CHANGES),
    removalCount: c.integer,
    knownRevision: c.tail(c.integer),
  },
  report_presence: {
    nodeId: NODE,
    event: c.oneOf(PRESENCE_EVENTS),
    knownRevision: c.integer,
    members,
  },
  stamp_disk: { nodeId: NODE, stamp: c.integer },
  enroll_worker: { incarnation: c.string, members },
  confirm_worker: { nodeId: NODE, uncopiedSince: c.integer },
  settle_partitions: PARTITIONS,
  release_partitions: PARTITIONS,
  commit_partition_offsets: commit,
  reset_partition_offset: {
    nodeId: NODE,
    sourceId: c.string,
    partition: c.integer,
    epoch: c.integer,
    offset: c.uint64,
    position: c.tail(POSITION),
  },
  forget_node: {
    nodeId: NODE,
    members: c.tail(members),
    isUnstarted: c.tail(c.boolean),
    keepsRecords: c.tail(c.boolean),
  },
  clear_lost: { losses: entries({ nodeId: NODE }) },
  delete_offsets: { sourceId: c.string, partition: c.nullable(c.integer) },
});

/**
 * [source id, [partition, ...fields, partition, ...], source id, ...]: a run of partitions of one
 * source stores its id once, so that 30,000 of them fit into a log entry.
 */
export function entries<T extends PartitionId>(
  codecs: c.Codecs<Omit<NoInfer<T>, keyof PartitionId>>,
): c.Codec<readonly T[]> {
  const entry = c.inline<T>({ partition: c.integer, ...codecs } as c.Codecs<T>);
  const width = 1 + Object.keys(codecs).length;
  return {
    pack(all, fields) {
      const flat: Packed[] = [];
      let run: Packed[] = [];
      let runSourceId: string | undefined;
      for (const value of all) {
        if (value.sourceId !== runSourceId || run.length + width > STATE_LIMITS.listItems) {
          flat.push(packString(runSourceId = value.sourceId), run = []);
        }
        entry.pack(value, run);
      }
      fields.push(packList(flat));
    },
    read(fields) {
      const all: T[] = [];
      for (const flat = fields.record(); flat.hasMore;) {
        const [sourceId, run] = [flat.string(), flat.record()];
        while (run.hasMore) all.push(Object.assign(entry.read(run), { sourceId }));
      }
      return all;
    },
  };
}

/**
 * [since, marked at, generation, first generation, reset at, ...excused nodes], each null if it has none. The last
 * three are left out if it has none of them. Undefined if it has nothing of these.
 */
export function packCopies(ownership: Ownership | undefined): readonly Packed[] | undefined {
  const values = [ownership?.copies?.since, ownership?.copies?.markedAt, ownership?.generation];
  const newer = [
    ownership?.firstGeneration,
    ownership?.resetAt,
    ...ownership?.copies?.excused ?? [],
  ];
  if ([...values, ownership?.resetAt].every((value) => value === undefined)) return undefined;
  return [...values, ...(newer.some((value) => value !== undefined) ? newer : [])]
    .map((value) => value === undefined ? null : packInteger(value));
}

/** [owner or 0, epoch, ...earlier owners]; null for a partition that never had an owner. */
export function packOwnership(ownership: Ownership | undefined): Packed {
  if (ownership === undefined) return null;
  const { owner = 0, epoch, earlier } = ownership;
  return packIntegers([owner, epoch, ...earlier]);
}

/** Returns the same object for partitions that share their ownership. */
export class OwnershipReader {
  readonly #known = new Map<string, Ownership>();
  readonly #marked = new Map<Ownership, Ownership>();

  read(fields: FieldReader): Ownership | undefined {
    const record = fields.optionalRecord();
    if (record === undefined) return undefined;
    const owner = record.integer();
    const epoch = record.integer();
    const earlier = c.rest(NODE).read(record);
    const key = `${owner}/${epoch}/${earlier}`;
    return this.#known.getOrInsertComputed(key, () => ({
      owner: owner === 0 ? undefined : nodeId(owner),
      epoch,
      earlier: earlier.length === 0 ? NEVER_OWNED.earlier : earlier,
    }));
  }

  withVoterMark(ownership: Ownership, onVotersAt: number): Ownership {
    const copies = ownership.copies ?? c.invalid("a partition without copies has a mark");
    const known = this.#marked.get(ownership);
    if (known?.copies?.onVotersAt === onVotersAt) return known;
    const marked = { ...ownership, copies: { ...copies, onVotersAt } };
    this.#marked.set(ownership, marked);
    return marked;
  }

  /** Adds what `packCopies` has written. */
  withCopies(ownership: Ownership, fields: FieldReader): Ownership {
    const [since, markedAt] = [fields.optionalInteger(), fields.optionalInteger()];
    const generation = fields.optionalInteger();
    const firstGeneration = fields.hasMore ? fields.optionalInteger() : undefined;
    const resetAt = fields.hasMore ? fields.optionalInteger() : undefined;
    const excused = c.rest(NODE).read(fields);
    const { owner, epoch, earlier } = ownership;
    const key = [
      owner,
      epoch,
      earlier,
      since,
      markedAt,
      generation,
      firstGeneration,
      resetAt,
      excused,
    ].join(
      "/",
    );
    return this.#known.getOrInsertComputed(key, () => ({
      ...ownership,
      ...(since !== undefined &&
        { copies: withExcused({ since, ...(markedAt !== undefined && { markedAt }) }, excused) }),
      ...(generation !== undefined && { generation }),
      ...(firstGeneration !== undefined && { firstGeneration }),
      ...(resetAt !== undefined && { resetAt }),
    }));
  }
}
