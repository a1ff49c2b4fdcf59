import assert from "node:assert/strict";
import { MemoryLogDisk, MemoryLogStore } from "../../../tests/support/storage/memory/mod.ts";
import { timedLogStore } from "./timed_log_store.ts";

Deno.test("successful appends are timed", async () => {
  const seconds: number[] = [];
  let now = 0;
  const clock = { monotonic: () => now += 250 };
  const log = timedLogStore(new MemoryLogStore(new MemoryLogDisk()), clock, (s) => seconds.push(s));
  await log.recover(() => {});
  const entry = { index: 1, term: 1, kind: "command", data: new Uint8Array(1) } as const;
  await log.append({ hardState: undefined, entries: [entry], commitIndex: 0 });
  assert.deepEqual(seconds, [0.25]);
  assert.deepEqual(await log.read(1, 1, 1_000), [entry]);
  // The append fails because of the gap in the log.
  await assert.rejects(
    log.append({ hardState: undefined, entries: [{ ...entry, index: 9 }], commitIndex: 0 }),
  );
  assert.deepEqual(seconds, [0.25]);
});
