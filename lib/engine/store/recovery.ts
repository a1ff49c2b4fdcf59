import {
  ConveyorError,
  FatalError,
  type Millis,
  type NodeId,
  type Revision,
} from "../../base/mod.ts";
import {
  type Audience,
  fitInRun,
  IndexSet,
  type Partition,
  PendingWatermarks,
  type RecordBuffer,
  RecordRun,
} from "../buffer/mod.ts";
import { type FinishedReplays, isInternalSource, publicSourceOf } from "../../cluster/state/mod.ts";
import {
  type DeadLetterKey,
  type NoteChange,
  originOfCopy,
  type RecordStore,
} from "../../cluster/storage/mod.ts";
import type { RecordId } from "../../model/record/mod.ts";
import type { Audiences } from "./audiences.ts";
import type { DeadLetterIndex } from "./dead_letter_index.ts";
import { type DeadLetterInfo, decodeDeadLetterInfo } from "./dead_letter_info.ts";
import { type IdempotencyKeyLog, toBinaryString } from "./idempotency_key_log.ts";
import { type CopyHead, decodeCopyHead, decodeItemHead } from "./item_head.ts";
import {
  type AcceptedPosition,
  decodeJson,
  decodeLedger,
  decodePosition,
  decodeSpans,
  decodeWatermarks,
  NOTE_KEYS,
  parseNoteKey,
} from "./notes.ts";
import { restoreReceipts } from "./receipt_notes.ts";
import type { RecoveredUnconfirmed, UnconfirmedNote } from "./unconfirmed.ts";

/** Records of one partition in the order of their positions, before they become runs. */
type StoredRecords = {
  readonly audienceId: number;
  readonly positions: number[];
  readonly numbers: bigint[];
  readonly sizes: number[];
  readonly states: number[];
  /** Indexes. */
  readonly withinTransactions: number[];
  /** Only of an internal source. */
  readonly keys: string[];
};

type KeyNote = { readonly sourceId: string; readonly number: number; readonly value: Uint8Array };

export type RecoveryOptions = {
  readonly buffer: RecordBuffer;
  readonly store: Pick<RecordStore, "recover" | "write">;
  readonly audiences: Audiences;
  readonly keys: IdempotencyKeyLog;
  readonly deadLetterIndex: DeadLetterIndex;
};

export type RecoveredRecords = {
  readonly count: number;
  /** Revision up to which the records have the status of their partition's epoch. */
  readonly syncedRevision: Revision;
  /** See `NOTE_KEYS`. */
  readonly hasJoined: boolean;
  readonly stamp: number;
  readonly unaskedHolders: ReadonlyMap<NodeId, number>;
  readonly lastDeadLetter: number;
  readonly lastReset: Revision;
  /** The notes with the receipts of the last stop. */
  readonly receiptKeys: readonly string[];
  readonly storedCopies: readonly StoredCopy[];
  /** See `LetterStore`. */
  readonly completeLetters: ReadonlyMap<number, number>;
  readonly adoptedLetters: ReadonlyMap<number, readonly FinishedReplays[]>;
  readonly acceptedPositions: ReadonlyMap<Partition, AcceptedPosition>;
  readonly unconfirmedNotes: ReadonlyMap<Partition, RecoveredUnconfirmed>;
};

export type StoredCopy = CopyHead & { readonly position: number; readonly bytes: number };

/**
 * Restores the buffer from the store: records with their status, ledgers, idempotency keys and
 * watermarks. Reads no payloads. Throws FatalError if the store is damaged.
 */
export async function recoverRecords(
  options: RecoveryOptions,
  now: Millis,
): Promise<RecoveredRecords> {
  const { buffer, store, audiences, keys, deadLetterIndex } = options;
  const records = new Map<Partition, StoredRecords[]>();
  const keyNotes: KeyNote[] = [];
  const receiptNotes = new Map<string, Uint8Array>();
  const obsolete: NoteChange[] = [];
  const deadLetters: { readonly key: DeadLetterKey; readonly info: DeadLetterInfo }[] = [];
  const copies: StoredCopy[] = [];
  const completeLetters = new Map<number, number>();
  const adoptedLetters = new Map<number, readonly FinishedReplays[]>();
  const acceptedPositions = new Map<Partition, AcceptedPosition>();
  const unconfirmedNotes = new Map<Partition, RecoveredUnconfirmed>();
  let count = 0;
  let hasJoined = false;
  let stamp = 0;
  let unaskedHolders = new Map<NodeId, number>();
  let lastDeadLetter: number | undefined;
  let lastReset: Revision = 0;
  let highestLetter = 0;
  let syncedRevision: Revision = 0;
  await store.recover({
    note(key, value) {
      const note = parseNoteKey(key);
      switch (note?.kind) {
        case "audience":
          audiences.restore(note.id, value);
          break;
        case "synced_revision":
          syncedRevision = decodeJson<Revision>(value);
          break;
        case "joined":
          hasJoined = true;
          break;
        case "stamp":
          stamp = decodeJson<number>(value);
          break;
        case "unasked_holders":
          unaskedHolders = new Map(decodeJson<[NodeId, number][]>(value));
          break;
        case "last_dead_letter":
          lastDeadLetter = decodeJson<number>(value);
          break;
        case "last_reset":
          lastReset = decodeJson<Revision>(value);
          break;
        case "receipts":
          receiptNotes.set(key, value);
          break;
        case "letters":
          completeLetters.set(note.nodeId, decodeJson<number>(value));
          break;
        case "adopted":
          adoptedLetters.set(note.nodeId, decodeSpans(value));
          break;
        case "ledger":
          buffer.backlog(note.pipelineId).ledger.restoreTotals(decodeLedger(value));
          break;
        case "keys":
          keyNotes.push({ ...note, value });
          break;
        case "watermarks": {
          const partition = buffer.source(note.sourceId).partition(note.partition);
          partition.watermarks = new PendingWatermarks(decodeWatermarks(value));
          break;
        }
        case "position": {
          const partition = buffer.source(note.sourceId).partition(note.partition);
          acceptedPositions.set(partition, decodePosition(value));
          break;
        }
        case "unconfirmed": {
          const partition = buffer.source(note.sourceId).partition(note.partition);
          unconfirmedNotes.set(partition, { ...decodeJson<UnconfirmedNote>(value), letters: [] });
          break;
        }
        case undefined:
          // Of an older version; the records of a newer one would be refused below.
          obsolete.push({ key, value: undefined });
          break;
        default: {
          const rest: never = note;
          return rest;
        }
      }
    },
    item(position, head, state, payloadBytes) {
      const copy = decodeCopyHead(head);
      if (copy !== undefined) return void copies.push({ ...copy, position, bytes: payloadBytes });
      const { audienceId, id, isWithinTransaction } = decodeItemHead(head);
      const partition = buffer.source(id.sourceId).partition(id.partition);
      const lists = records.getOrInsert(partition, []);
      const list = addRecord(lists, audienceId, position, id, state, payloadBytes);
      if (isWithinTransaction) list.withinTransactions.push(list.sizes.length - 1);
      if (isInternalSource(id.sourceId)) list.keys.push(toBinaryString(id.key));
      else restoreKey(buffer, id);
      count++;
    },
    deadLetter(key, bytes) {
      if (originOfCopy(key.pipelineId) !== undefined) return;
      highestLetter = Math.max(highestLetter, key.position);
      const info = decodeDeadLetterInfo(bytes);
      const partition = buffer.findPartition(info.sourceId, info.partition);
      if (partition === undefined) return;
      if (records.has(partition) || unconfirmedNotes.has(partition)) {
        deadLetters.push({ key, info });
      }
    },
  });
  keyNotes.sort((a, b) => a.number - b.number);
  for (const { sourceId, number, value } of keyNotes) {
    keys.restore(buffer.source(sourceId), number, value);
  }
  const used = new Set<number>();
  for (const [partition, lists] of records) {
    for (const list of lists) {
      used.add(list.audienceId);
      for (const key of list.keys) buffer.source(publicSourceOf(partition.sourceId)).keys.add(key);
      buffer.restore(partition, runOf(list, audienceOf(audiences, list.audienceId), now));
    }
  }
  restoreReceipts(buffer, [...receiptNotes.values()]);
  for (const { key, info: { sourceId, partition: number, sequence } } of deadLetters) {
    const partition = buffer.source(sourceId).partition(number);
    const isStored = sequence !== "0" && partition.numbered.look(BigInt(sequence), 1).isKnown;
    if (isStored) deadLetterIndex.add(partition, BigInt(sequence), key);
    const { firstLetter = Infinity, letters } = unconfirmedNotes.get(partition) ?? {};
    if (!isStored && key.position >= firstLetter) {
      letters?.push({ key, sequence: BigInt(sequence) });
    }
  }
  for (const [partition, { sequence }] of acceptedPositions) {
    if (partition.numbered.look(sequence, 1).isKnown) continue;
    acceptedPositions.delete(partition);
    obsolete.push({
      key: NOTE_KEYS.position(partition.sourceId, partition.number),
      value: undefined,
    });
  }
  const notes = [...audiences.removeUnused(used), ...obsolete];
  if (notes.length > 0) {
    await store.write({ notes }).catch((error) => {
      // A node starts with a full disk too; the next start removes them.
      if (!(error instanceof ConveyorError)) throw error;
    });
  }
  return {
    ...{ count, syncedRevision, hasJoined, completeLetters, acceptedPositions, unconfirmedNotes },
    // Version 0.3.0 does not write the note.
    lastDeadLetter: lastDeadLetter ?? highestLetter,
    adoptedLetters,
    lastReset,
    stamp,
    unaskedHolders,
    storedCopies: copies,
    receiptKeys: [...receiptNotes.keys()],
  };
}

/** Extends the last list if the record belongs behind it. Returns its list. */
function addRecord(
  lists: StoredRecords[],
  audienceId: number,
  position: number,
  { sequence }: RecordId,
  state: number,
  size: number,
): StoredRecords {
  let list = lists.at(-1);
  const last = list?.numbers.at(-1) ?? 0n;
  const isNext = list?.audienceId === audienceId &&
    (sequence === 0n ? last === 0n : last > 0n && sequence > last) &&
    fitInRun(list.numbers[0] ?? 0n, sequence);
  if (list === undefined || !isNext) {
    list = {
      audienceId,
      positions: [],
      numbers: [],
      sizes: [],
      states: [],
      withinTransactions: [],
      keys: [],
    };
    lists.push(list);
  }
  list.positions.push(position);
  list.numbers.push(sequence);
  list.sizes.push(size);
  list.states.push(state);
  return list;
}

function runOf(
  { positions, numbers, sizes, states, withinTransactions, keys }: StoredRecords,
  audience: Audience,
  now: Millis,
): RecordRun {
  const [first = 0n] = numbers;
  const hasGaps = first > 0n && (numbers.at(-1) ?? 0n) - first !== BigInt(numbers.length - 1);
  const distances = hasGaps
    ? Float64Array.from(numbers, (number) => Number(number - first))
    : undefined;
  const run = new RecordRun(audience, { first, distances }, Uint32Array.from(sizes));
  run.markStored(positions, now);
  run.isInherited = true;
  run.restoreStates(states);
  run.withinTransactions = IndexSet.of(withinTransactions);
  if (keys.length > 0) run.keys = keys;
  return run;
}

function audienceOf(audiences: Audiences, id: number): Audience {
  const audience = audiences.find(id);
  if (audience !== undefined) return audience;
  throw new FatalError(`the record store is damaged: audience ${id} has no definition`);
}

/** After a crash of version 0.2.0, whose large writes were not atomic, the note with the key can be missing. */
function restoreKey(buffer: RecordBuffer, { sourceId, key }: RecordId): void {
  if (key.length === 0) return;
  const { keys } = buffer.source(sourceId);
  const string = toBinaryString(key);
  if (!keys.has(string)) keys.add(string);
}
