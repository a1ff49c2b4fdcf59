import assert from "node:assert/strict";
import { RECORD_LIMITS } from "../../base/mod.ts";
import type { PendingWatermark } from "../buffer/mod.ts";
import {
  decodeLedger,
  decodeWatermarks,
  encodeLedger,
  encodeWatermarks,
  NOTE_KEYS,
  parseNoteKey,
} from "./notes.ts";

const decoder = new TextDecoder();

Deno.test("ledgers and watermarks keep their format on disk", () => {
  const ledger = { accepted: 9, delivered: 4, filtered: 3, dead: -1, createdRevision: 0 };
  assert.equal(decoder.decode(encodeLedger(ledger)), "[9,4,3,-1]");
  assert.deepEqual(decodeLedger(encodeLedger(ledger)), ledger);

  const watermarks: PendingWatermark[] = [
    { position: 2n ** 64n - 1n, after: 7n, timestamp: { seconds: -5n, nanos: 6 } },
    { position: 0n, after: 0n, timestamp: undefined },
  ];
  const expected = "ffffffffffffffff" + "0000000000000007" + "fffffffffffffffb" + "00000006" +
    "0000000000000000".repeat(3) + "ffffffff";
  assert.equal(encodeWatermarks(watermarks).toHex(), expected);
  assert.deepEqual(decodeWatermarks(encodeWatermarks(watermarks)), watermarks);
});

Deno.test("a ledger keeps as many counts of inherited dead records as fit into its note", () => {
  const totals = { accepted: 9, delivered: 0, filtered: 0, dead: 0, createdRevision: 7 };
  const inheritedDead = Array.from({ length: 10_000 }, (_, i) => [`numbered ${i} src`, 2] as const);
  const small = encodeLedger({ ...totals, inheritedDead: inheritedDead.slice(0, 1) });
  assert.equal(decoder.decode(small), '[9,0,0,0,7,[["numbered 0 src",2]]]');
  const large = encodeLedger({ ...totals, inheritedDead });
  assert.ok(large.length <= RECORD_LIMITS.noteBytes);
  assert.deepEqual(decodeLedger(large).inheritedDead, inheritedDead.slice(0, 2_500));
});

Deno.test("all pending watermarks of a partition fit into one note", () => {
  const timestamp = { seconds: -(2n ** 63n), nanos: 999_999_999 };
  const number = 2n ** 64n - 1n;
  const watermark = { position: number, after: number, timestamp };
  const watermarks = new Array(RECORD_LIMITS.pendingWatermarks).fill(watermark);
  assert.ok(encodeWatermarks(watermarks).length <= RECORD_LIMITS.noteBytes);
});

Deno.test("keys of notes are parsed again, whatever the ids contain", () => {
  const keys = [
    [NOTE_KEYS.audience(7), { kind: "audience", id: 7 }],
    [NOTE_KEYS.syncedRevision, { kind: "synced_revision" }],
    [NOTE_KEYS.ledger("a b/c"), { kind: "ledger", pipelineId: "a b/c" }],
    [NOTE_KEYS.idempotencyKeys("s 1", 3), { kind: "keys", sourceId: "s 1", number: 3 }],
    [NOTE_KEYS.watermarks("s 1", 3), { kind: "watermarks", sourceId: "s 1", partition: 3 }],
  ] as const;
  for (const [key, parsed] of keys) assert.deepEqual(parseNoteKey(key), parsed);
  assert.equal(parseNoteKey("partition\0s"), undefined);
});
