import assert from "node:assert/strict";
import { VirtualTime } from "../../tests/support/virtual_time.ts";
import { LOG_LIMITS } from "../base/mod.ts";
import { LineBuffer } from "./line_buffer.ts";

Deno.test("lines beyond the limit are dropped while the target hangs, and reported later", async () => {
  const timers = new VirtualTime();
  const reader = Promise.withResolvers<void>();
  const written: string[] = [];
  const buffer: LineBuffer = new LineBuffer({
    timers,
    async write(lines) {
      await reader.promise;
      written.push(...lines.map((line) => new TextDecoder().decode(line).trim()));
    },
    onDropped: (count) => buffer.add(`dropped ${count}`),
  });
  for (let i = 0; i < 7; i++) buffer.add(String(i).padEnd(LOG_LIMITS.waitingBytes / 4));
  assert.equal(buffer.droppedCount, 3);
  const givenUp = buffer.flush();
  assert.ok(timers.runNext());
  await givenUp;
  reader.resolve();
  await buffer.flush();
  assert.deepEqual(written, ["0", "1", "2", "3", "dropped 3"]);
});
