import { crc32 } from "node:zlib";
import { ConveyorError, NO_BYTES } from "../../base/mod.ts";
import type { StoredDeadLetter } from "../../cluster/storage/mod.ts";
import { decodeDeadLetterInfo, recordIdOf } from "../store/dead_letter_info.ts";
import {
  decodeRecordId,
  type RecordId,
  splitAnnotation,
  StepRecord,
  withoutLiterals,
  withShape,
} from "../../model/record/mod.ts";
import { changeRecord, encodedIdOf } from "../wire/record.ts";

/** `id` is an encoded `common.RecordId` by default. */
export type SelectedRecord<Id = Uint8Array> = {
  readonly id: Id;
  /** A record with the fields to change. */
  readonly record?: Uint8Array | undefined;
  /** CRC-32 of the payload: the outputs of a transform can share an id. */
  readonly checksum?: number | undefined;
};

type Entry = SelectedRecord<RecordId>;
type Letter = Pick<StoredDeadLetter, "info" | "payload">;

/**
 * Selects dead letters by the ids of their records. An id without an idempotency key matches any key,
 * since lists don't always show it.
 */
export class RecordSelection {
  /** Whether a correction can match dead letters with different payloads. */
  readonly mayBeAmbiguous: boolean;
  /** By partition and number. */
  readonly #entries: Map<string, Entry[]>;
  readonly #selectsAll: boolean;
  /** Checksums of the payloads that corrections have matched. */
  readonly #matched = new Map<Entry, number>();

  /** Undefined selects all. */
  constructor(entries: readonly Entry[] | undefined) {
    this.#selectsAll = entries === undefined;
    this.#entries = Map.groupBy(entries ?? [], ({ id }) => placeOf(id));
    this.mayBeAmbiguous = (entries ?? []).some(({ record, checksum }) =>
      record !== undefined && checksum === undefined
    );
  }

  /** The record to go on with, empty for a damaged one; undefined if it isn't selected. */
  match(letter: Letter): Uint8Array | undefined {
    const { payload = NO_BYTES } = letter;
    if (this.#selectsAll) return payload;
    const found = this.#find(letter);
    if (found?.record === undefined) return found && payload;
    const { record, shape } = splitAnnotation(payload);
    const corrected = record.length > 0 ? changeRecord(record, found.record) : found.record;
    return withShape(corrected, shape && withoutLiterals(shape));
  }

  /** Throws `failed_precondition` if its correction has matched another payload in an earlier call. */
  checkAmbiguity(letter: Letter): void {
    const found = this.#find(letter);
    if (found?.record === undefined) return;
    const checksum = checksumOf(letter);
    if ((this.#matched.get(found) ?? checksum) !== checksum) {
      const { sourceId, partition, sequence } = found.id;
      const message =
        `${sourceId}/${partition}/${sequence} is the id of dead letters with different ` +
        "payloads; correct them with dead export and dead replay --from";
      throw new ConveyorError("failed_precondition", message);
    }
    this.#matched.set(found, checksum);
  }

  #find(letter: Letter): Entry | undefined {
    const { info, payload = NO_BYTES } = letter;
    const id = payload.length > 0 ? decodeRecordId(encodedIdOf(payload)) : idOf(info);
    return this.#entries.get(placeOf(id))?.find((entry) =>
      (entry.id.key.length === 0 || keyOf(entry.id) === keyOf(id)) &&
      (entry.checksum === undefined || entry.checksum === checksumOf(letter))
    );
  }
}

function checksumOf({ payload: record = NO_BYTES }: Letter): number {
  return crc32(new StepRecord(record).payload);
}

/** Id of a damaged record, as lists show it. */
function idOf(info: Uint8Array): RecordId {
  return recordIdOf(decodeDeadLetterInfo(info));
}

function placeOf({ sourceId, partition, sequence }: RecordId): string {
  return `${partition} ${sequence} ${sourceId}`;
}

function keyOf({ key }: RecordId): string {
  return key.toHex();
}
