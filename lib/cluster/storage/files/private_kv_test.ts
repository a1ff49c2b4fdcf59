import assert from "node:assert/strict";
import { flushAfterCommits } from "./private_kv.ts";

Deno.test("each kind of write waits for the flush after its commit, and fails with it", async () => {
  using kv = await Deno.openKv(":memory:");
  const flushed: unknown[] = [];
  let isBroken = false;
  flushAfterCommits(kv, async () => {
    flushed.push((await kv.get(["key"])).value);
    if (isBroken) throw new Error("the drive has failed");
  });
  await kv.set(["key"], 1);
  assert.equal((await kv.atomic().set(["key"], 2).commit()).ok, true);
  await kv.delete(["key"]);
  assert.deepEqual(flushed, [1, 2, null]);
  isBroken = true;
  await assert.rejects(kv.atomic().set(["key"], 3).commit(), /the drive has failed/);
});
