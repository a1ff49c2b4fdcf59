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
import { encodedIdOf } from "../wire/record.ts";
import { correctRecord } from "./correct_record.ts";

/** `id` is an encoded `common.RecordId` by default. */
export type SelectedRecord<Id = Uint8Array> = {
  readonly id: Id;
  /** A record with the fields to change. */
  readonly record?: Uint8Array | undefined;
  /** CRC-32 of the payload: the outputs of a transform can share an id. */
  readonly checksum?: number | undefined;
};

type Entry = SelectedRecord<RecordId>;
type RankedEntry = { readonly entry: Entry; readonly rank: number };
type Letter = Pick<StoredDeadLetter, "info" | "payload">;

/** What an id has beside the place of its record. Records without numbers all have the same place. */
export type IdForm = "place" | "key" | "checksum" | "key and checksum";

/**
 * Selects dead letters by the ids of their records. An id without an idempotency key matches any key,
 * since lists don't always show it.
 */
export class RecordSelection {
  /** Whether a correction can match dead letters with different payloads. */
  readonly mayBeAmbiguous: boolean;
  readonly selectsAll: boolean;
  /** The first entry with each name. */
  readonly #entries = new Map<IdForm, Map<string, RankedEntry>>();
  /** Checksums of the payloads that corrections have matched. */
  readonly #matched = new Map<Entry, number>();

  /** Undefined selects all. */
  constructor(entries: readonly Entry[] | undefined) {
    this.selectsAll = entries === undefined;
    for (const [rank, entry] of (entries ?? []).entries()) {
      const form = formOf(entry);
      const named = this.#entries.getOrInsertComputed(form, () => new Map());
      const name = nameOf(form, entry.id, () => entry.checksum);
      if (!named.has(name)) named.set(name, { entry, rank });
    }
    this.mayBeAmbiguous = (entries ?? []).some(({ record, checksum }) =>
      record !== undefined && checksum === undefined
    );
  }

  /** A dead letter is selected if `namesOf` gives it one of these names. */
  get namesByForm(): readonly (readonly [IdForm, Iterable<string>])[] {
    return Array.from(this.#entries, ([form, named]) => [form, named.keys()]);
  }

  /** The record to go on with, empty for a damaged one; undefined if it isn't selected. */
  match(letter: Letter): Uint8Array | undefined {
    const { payload = NO_BYTES } = letter;
    if (this.selectsAll) return payload;
    const found = this.#find(letter);
    if (found?.record === undefined) return found && payload;
    const { record, shape } = splitAnnotation(payload);
    const corrected = record.length > 0 ? correctRecord(record, found.record) : found.record;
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
    const nameIn = namesOf(letter);
    let first: RankedEntry | undefined;
    for (const [form, named] of this.#entries) {
      const found = named.get(nameIn(form));
      if (found !== undefined && found.rank < (first?.rank ?? Infinity)) first = found;
    }
    return first?.entry;
  }
}

/** Returns the name of the dead letter in each form. */
export function namesOf(letter: Letter): (form: IdForm) => string {
  const { info, payload = NO_BYTES } = letter;
  const id = payload.length > 0 ? decodeRecordId(encodedIdOf(payload)) : idOf(info);
  return (form) => nameOf(form, id, () => checksumOf(letter));
}

function formOf({ id, checksum }: Entry): IdForm {
  if (id.key.length === 0) return checksum === undefined ? "place" : "checksum";
  return checksum === undefined ? "key" : "key and checksum";
}

function nameOf(form: IdForm, id: RecordId, getChecksum: () => number | undefined): string {
  const key = form.includes("key") ? id.key.toHex() : "";
  const checksum = form.includes("checksum") ? getChecksum() : "";
  return `${id.partition} ${id.sequence} ${key} ${checksum} ${id.sourceId}`;
}

function checksumOf({ payload: record = NO_BYTES }: Letter): number {
  return crc32(new StepRecord(record).payload);
}

/** Id of a damaged record, as lists show it. */
function idOf(info: Uint8Array): RecordId {
  return recordIdOf(decodeDeadLetterInfo(info));
}
