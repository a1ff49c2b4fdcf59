import { NO_BYTES } from "../../base/mod.ts";
import type { StoredDeadLetter } from "../../storage/mod.ts";
import { decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import { decodeRecordId, type RecordId } from "../wire/record_id.ts";
import { changeRecord, encodedIdOf } from "../wire/record.ts";

/** An encoded `common.RecordId`, and a record with the fields to change. */
export type SelectedRecord = {
  readonly id: Uint8Array;
  readonly record?: Uint8Array | undefined;
};

/**
 * Selects dead letters by the ids of their records. An id without an idempotency key matches any key,
 * since lists don't always show it.
 */
export class RecordSelection {
  /** By partition and number. */
  readonly #ids: Map<string, { readonly key: string; readonly record: Uint8Array | undefined }[]>;
  readonly #selectsAll: boolean;

  /** Undefined selects all. `record` has fields to change. */
  constructor(
    ids: readonly { readonly id: RecordId; readonly record?: Uint8Array | undefined }[] | undefined,
  ) {
    this.#selectsAll = ids === undefined;
    this.#ids = Map.groupBy(
      (ids ?? []).map(({ id, record }) => ({ place: placeOf(id), key: keyOf(id), record })),
      ({ place }) => place,
    );
  }

  /** The record to go on with, empty for a damaged one; undefined if it isn't selected. */
  match({ info, payload = NO_BYTES }: Pick<StoredDeadLetter, "info" | "payload">):
    | Uint8Array
    | undefined {
    if (this.#selectsAll) return payload;
    const id = payload.length > 0 ? decodeRecordId(encodedIdOf(payload)) : idOf(info);
    const found = this.#ids.get(placeOf(id))?.find(({ key }) => key === "" || key === keyOf(id));
    if (found?.record === undefined) return found && payload;
    return payload.length > 0 ? changeRecord(payload, found.record) : found.record;
  }
}

/** Id of a damaged record, as lists show it. */
function idOf(info: Uint8Array): RecordId {
  const { sourceId, partition, sequence } = decodeDeadLetterInfo(info);
  return { sourceId, partition, sequence: BigInt(sequence), key: NO_BYTES };
}

function placeOf({ sourceId, partition, sequence }: RecordId): string {
  return `${partition} ${sequence} ${sourceId}`;
}

function keyOf({ key }: RecordId): string {
  return key.toHex();
}
