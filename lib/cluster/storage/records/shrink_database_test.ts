import assert from "node:assert/strict";
import { join } from "@std/path";
import { shrinkDatabase } from "./shrink_database.ts";

async function readEntries(path: string): Promise<unknown[]> {
  using kv = await Deno.openKv(path);
  return await Array.fromAsync(kv.list({ prefix: [] }), ({ key, value }) => [key, value]);
}

Deno.test("a database shrinks once it is mostly free, and keeps its entries", async () => {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-" });
  const path = join(dir, "records.kv");
  try {
    {
      using kv = await Deno.openKv(path);
      for (let i = 0; i < 400; i++) await kv.set(["payload", i], new Uint8Array(60_000).fill(i));
      await kv.set(["writes"], 400);
      await kv.set(["note", "x".repeat(1_000)], Uint8Array.of(1));
    }
    const full = await Deno.stat(path);
    await shrinkDatabase(path);
    assert.equal((await Deno.stat(path)).ino, full.ino);
    {
      using kv = await Deno.openKv(path);
      for (let i = 20; i < 400; i++) await kv.delete(["payload", i]);
    }
    const entries = await readEntries(path);
    await Deno.writeTextFile(`${path}.new`, "left by a crash");
    await shrinkDatabase(path);
    assert.ok((await Deno.stat(path)).size < full.size / 10);
    assert.deepEqual(await readEntries(path), entries);
    assert.deepEqual(await Array.fromAsync(Deno.readDir(dir), ({ name }) => name), ["records.kv"]);
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
});
