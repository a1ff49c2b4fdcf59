import { Buffer } from "node:buffer";
import { Queue, RECORD_LIMITS } from "../../base/mod.ts";
import { type SourceState, transientPrefixOf } from "../buffer/mod.ts";
import type { NoteChange } from "../../cluster/storage/mod.ts";
import { NOTE_KEYS } from "./notes.ts";

/** One note with the keys of a write. */
type Segment = { readonly number: number; readonly keyCount: number };

/** Keeps the most recent idempotency keys of each source in the store, except the transient ones. */
export class IdempotencyKeyLog {
  readonly #segments = new Map<string, { list: Queue<Segment>; keyCount: number }>();
  #lastNumber = 0;

  /** Notes that add the keys of one write, by source. Call `markStored` once it has succeeded. */
  notesFor(keysBySource: ReadonlyMap<string, readonly string[]>): {
    readonly notes: NoteChange[];
    markStored(): void;
  } {
    const notes: NoteChange[] = [];
    const added: [sourceId: string, segment: Segment][] = [];
    for (const [sourceId, all] of keysBySource) {
      const transientPrefix = transientPrefixOf(sourceId);
      const keys = all.filter((key) => !key.startsWith(transientPrefix));
      for (const { value, keyCount } of encodeSegments(keys)) {
        const number = ++this.#lastNumber;
        notes.push({ key: NOTE_KEYS.idempotencyKeys(sourceId, number), value });
        added.push([sourceId, { number, keyCount }]);
      }
      notes.push(...this.#removeOldSegments(sourceId, keys.length));
    }
    return { notes, markStored: () => added.forEach(([id, segment]) => this.#add(id, segment)) };
  }

  /** Notes that delete all keys of a source. */
  notesToForget(sourceId: string): NoteChange[] {
    const list = this.#segments.get(sourceId)?.list;
    this.#segments.delete(sourceId);
    const notes: NoteChange[] = [];
    for (let segment = list?.shift(); segment !== undefined; segment = list?.shift()) {
      notes.push({ key: NOTE_KEYS.idempotencyKeys(sourceId, segment.number), value: undefined });
    }
    return notes;
  }

  /** Adds a note from the store. The notes of a source must come in ascending order. */
  restore(source: SourceState, number: number, value: Uint8Array): void {
    let keyCount = 0;
    for (let at = 0; at + 2 <= value.length; keyCount++) {
      const end = at + 2 + (((value[at] ?? 0) << 8) | (value[at + 1] ?? 0));
      source.keys.add(toBinaryString(value.subarray(at + 2, end)));
      at = end;
    }
    this.#add(source.id, { number, keyCount });
    this.#lastNumber = Math.max(this.#lastNumber, number);
  }

  #add(sourceId: string, segment: Segment): void {
    const segments = this.#segments.get(sourceId) ?? { list: new Queue<Segment>(), keyCount: 0 };
    this.#segments.set(sourceId, segments);
    segments.list.push(segment);
    segments.keyCount += segment.keyCount;
  }

  /** Deletes segments whose keys are all older than the limit, after `newKeyCount` more keys. */
  #removeOldSegments(sourceId: string, newKeyCount: number): NoteChange[] {
    const segments = this.#segments.get(sourceId);
    const notes: NoteChange[] = [];
    for (;;) {
      const first = segments?.list.first;
      if (segments === undefined || first === undefined) break;
      const rest = segments.keyCount - first.keyCount + newKeyCount;
      if (rest < RECORD_LIMITS.idempotencyKeysPerSource) break;
      segments.list.shift();
      segments.keyCount -= first.keyCount;
      const key = NOTE_KEYS.idempotencyKeys(sourceId, first.number);
      notes.push({ key, value: undefined });
    }
    return notes;
  }
}

/** One character per byte, as in `KeyWindow`. */
export function toBinaryString(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString("latin1");
}

export function fromBinaryString(key: string): Uint8Array {
  return Buffer.from(key, "latin1");
}

/** Keys with their lengths in two bytes each, in as few notes as possible. */
function encodeSegments(keys: readonly string[]): { value: Uint8Array; keyCount: number }[] {
  const segments: { value: Uint8Array; keyCount: number }[] = [];
  let parts: string[] = [];
  let bytes = 0;
  const finishSegment = () => {
    if (parts.length > 0) {
      segments.push({ value: fromBinaryString(parts.join("")), keyCount: parts.length / 2 });
    }
    parts = [];
    bytes = 0;
  };
  for (const key of keys) {
    if (bytes + 2 + key.length > RECORD_LIMITS.noteBytes) finishSegment();
    parts.push(String.fromCharCode(key.length >> 8, key.length & 0xff), key);
    bytes += 2 + key.length;
  }
  finishSegment();
  return segments;
}
