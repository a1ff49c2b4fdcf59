import { Buffer } from "node:buffer";
import { RECORD_LIMITS } from "../../../base/mod.ts";
import { allItems } from "./packed_items.ts";
import type { RecordWrite } from "./record_store.ts";

/** Throws RangeError if the write exceeds a limit, which is a bug in the caller. */
export function checkWrite(write: RecordWrite): void {
  const { deadLetters, notes, stateChanges } = write;
  for (const items of allItems(write)) {
    for (let i = 0; i < items.length; i++) {
      check("item head", items.headBytes(i), RECORD_LIMITS.headBytes);
      // The router adds data to records, so this limit is higher than the one for pushed records.
      check("item payload", items.payloadBytes(i), RECORD_LIMITS.payloadBytes);
    }
    if (items.state === 0) throw new RangeError("a new item must not be in state 0");
    checkState(items.state);
  }
  for (const { info, payload } of deadLetters ?? []) {
    check("dead letter info", info.length, RECORD_LIMITS.deadLetterInfoBytes);
    check("dead letter payload", payload.length, RECORD_LIMITS.payloadBytes);
  }
  for (const { key, value } of notes ?? []) {
    check("note key", Buffer.byteLength(key), RECORD_LIMITS.noteKeyBytes);
    check("note", value?.length ?? 0, RECORD_LIMITS.noteBytes);
  }
  for (const { state } of stateChanges ?? []) checkState(state);
}

function check(what: string, bytes: number, limit: number): void {
  if (bytes > limit) throw new RangeError(`${what} is ${bytes} bytes; the limit is ${limit}`);
}

function checkState(state: number): void {
  if (state >>> 0 !== state) {
    throw new RangeError(`invalid item state ${state}: must be an integer from 0 to 2^32 - 1`);
  }
}
