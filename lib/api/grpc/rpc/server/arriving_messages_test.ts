import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ADMIT_ALL } from "../../../../base/mod.ts";
import { ArrivingMessage } from "./arriving_messages.ts";

function frame(length: number) {
  const bytes = Buffer.alloc(5 + length, 1);
  bytes.writeUInt32BE(length, 1);
  return bytes;
}

Deno.test("a large message holds memory only while it arrives, however it is cut", () => {
  const bytes = Buffer.concat([0, 100_000, 7, 0, 200_000].map(frame));
  for (const size of [3, 7, 16_384]) {
    let reserved = 0;
    const totals = new Set<number>();
    const message = new ArrivingMessage({
      ...ADMIT_ALL,
      reserve: (now, later = 0) => totals.add((reserved += now) + later),
      release: (count) => reserved -= count,
    });
    for (let at = 0; at < bytes.length; at += size) message.add(bytes.subarray(at, at + size));
    assert.deepEqual([reserved, [...totals]], [0, [400_000, 800_000]]);
  }
});
