import assert from "node:assert/strict";
import { FatalError } from "../../../base/mod.ts";
import type { Entry } from "../../raft/mod.ts";
import { decodeEntries, encodedBytes, encodeEntries } from "./entry_codec.ts";

const ENTRIES: readonly [Entry, Entry] = [
  { index: 7, term: 3, kind: "command", data: new Uint8Array([1, 2, 3]) },
  { index: 8, term: 3, kind: "command", data: new Uint8Array([4, 5]) },
];

function decode(bytes: Uint8Array, first = 7, previous = 42) {
  return [...decodeEntries(first, bytes, previous)];
}

Deno.test("decoded entries equal the originals", () => {
  const max = Number.MAX_SAFE_INTEGER;
  const entries: Entry[] = [
    { index: max - 2, term: 1, kind: "membership", data: new Uint8Array() },
    { index: max - 1, term: 1, kind: "command", data: new Uint8Array(100_000).fill(9) },
    { index: max, term: max, kind: "noop", data: new Uint8Array() },
  ];
  for (const group of [entries, ...entries.map((entry) => [entry])]) {
    const { bytes, checksums } = encodeEntries(group, 42);
    const expected = group.map((entry, i) => ({ entry, checksum: checksums[i] }));
    assert.deepEqual(decode(bytes, group[0]!.index), expected);
  }
});

Deno.test("entries have the same bytes and checksums alone and together", () => {
  const together = encodeEntries(ENTRIES, 42);
  const [one, two] = ENTRIES;
  const first = encodeEntries([one], 42);
  const second = encodeEntries([two], first.checksums[0]!);
  assert.deepEqual(together.bytes, new Uint8Array([...first.bytes, ...second.bytes]));
  assert.deepEqual(together.checksums, [...first.checksums, ...second.checksums]);
});

Deno.test("entries can be decoded from a larger buffer", () => {
  const { bytes } = encodeEntries(ENTRIES, 42);
  const buffer = new Uint8Array(bytes.length + 20);
  buffer.set(bytes, 11);
  assert.deepEqual(decode(buffer.subarray(11, 11 + bytes.length)), decode(bytes));
});

Deno.test("any flipped bit is detected", () => {
  const { bytes } = encodeEntries(ENTRIES, 42);
  for (let bit = 0; bit < bytes.length * 8; bit++) {
    const flipped = bytes.slice();
    flipped[bit >> 3]! ^= 1 << (bit & 7);
    assert.throws(() => decode(flipped), FatalError, `bit ${bit}`);
  }
});

Deno.test("truncated and extended entries are detected", () => {
  const { bytes } = encodeEntries(ENTRIES, 42);
  for (let length = 0; length < bytes.length; length++) {
    // The first entry is complete; that the second is missing shows in the next group or in the mark.
    if (length === encodedBytes(ENTRIES[0])) continue;
    assert.throws(() => decode(bytes.subarray(0, length)), FatalError, `${length} bytes`);
  }
  assert.throws(() => decode(new Uint8Array([...bytes, 0])), FatalError);
  assert.throws(() => decode(new Uint8Array([...bytes, ...bytes])), FatalError);
});

Deno.test("entries at another index or after another entry are detected", () => {
  const { bytes } = encodeEntries(ENTRIES, 42);
  assert.throws(() => decode(bytes, 8), FatalError);
  assert.throws(() => decode(bytes, 7, 43), FatalError);
});
