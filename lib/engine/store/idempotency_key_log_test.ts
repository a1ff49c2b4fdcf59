import assert from "node:assert/strict";
import { RECORD_LIMITS } from "../../base/mod.ts";
import { RecordBuffer } from "../buffer/mod.ts";
import { SETTINGS } from "../buffer/fixtures_test.ts";
import { IdempotencyKeyLog } from "./idempotency_key_log.ts";
import { parseNoteKey } from "./notes.ts";

const KEY_LIMIT = RECORD_LIMITS.idempotencyKeysPerSource;
const KEYS_PER_WRITE = KEY_LIMIT / 4;

Deno.test("the store keeps the newest idempotency keys only", () => {
  const log = new IdempotencyKeyLog();
  const disk = new Map<string, Uint8Array>();
  const key = (i: number) => `key ${i}`;
  const total = 7 * KEYS_PER_WRITE;
  for (let from = 0; from < total; from += KEYS_PER_WRITE) {
    const keys = Array.from({ length: KEYS_PER_WRITE }, (_, i) => key(from + i));
    const { notes, markStored } = log.notesFor(new Map([["src", keys]]));
    for (const { key, value } of notes) {
      assert.ok((value?.length ?? 0) <= RECORD_LIMITS.noteBytes);
      if (value === undefined) disk.delete(key);
      else disk.set(key, value);
    }
    markStored();
  }
  const bytes = [...disk.values()].reduce((sum, { length }) => sum + length, 0);
  assert.ok(bytes < KEY_LIMIT * 13 * 1.3, `${bytes} bytes of keys`);

  const restored = new IdempotencyKeyLog();
  const source = new RecordBuffer(SETTINGS).source("src");
  const keyNotes = [...disk].flatMap(([name, value]) => {
    const note = parseNoteKey(name);
    return note?.kind === "keys" ? { ...note, value } : [];
  });
  keyNotes.sort((a, b) => a.number - b.number);
  for (const { number, value } of keyNotes) restored.restore(source, number, value);
  assert.equal(source.keys.size, KEY_LIMIT);
  assert.equal(source.keys.has(`key ${total - 1}`), true);
  assert.equal(source.keys.has(`key ${total - KEY_LIMIT}`), true);
  assert.equal(source.keys.has(`key ${total - KEY_LIMIT - 1}`), false);
});
