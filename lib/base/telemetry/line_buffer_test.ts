import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { LOG_LIMITS } from "../mod.ts";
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

Deno.test("a line that is added during the last flush does not follow the last line", async () => {
  const written: string[] = [];
  const buffer: LineBuffer = new LineBuffer({
    timers: new VirtualTime(),
    write(lines) {
      if (written.length === 0) buffer.add("became leader");
      written.push(...lines.map((line) => new TextDecoder().decode(line)));
      return Promise.resolve();
    },
    onDropped: () => {},
  });
  buffer.add("the record store is damaged");
  buffer.end();
  await buffer.flush();
  assert.deepEqual(written, ["the record store is damaged"]);
});
