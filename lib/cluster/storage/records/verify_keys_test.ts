import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { bytes } from "../../../../tests/support/storage/record_disks.ts";
import { type Incarnation, nodeId } from "../../../base/mod.ts";
import { openDataDir } from "../data_dir.ts";

const PAGE_BYTES = 4_096;
const DEAD_KEY = "\x02dead\0";

Deno.test("a bit that hides dead letters stops the node with a remedy", async () => {
  const path = await Deno.makeTempDir({ prefix: "conveyor-" });
  const file = join(path, "records.kv");
  const withRecords = async (deadLetters = 0) => {
    const { records, close } = await openDataDir(path, nodeId(1), () => "a" as Incarnation);
    try {
      await records.recover({ note() {}, item() {} });
      for (let position = 1; position <= deadLetters; position++) {
        const key = { pipelineId: "p", stageId: "s", position };
        await records.write({ deadLetters: [{ ...key, info: bytes("why"), payload: bytes("x") }] });
      }
      return records.deadLetterCounts()[0]?.count;
    } finally {
      close();
    }
  };
  try {
    await withRecords(4);
    const whole = Buffer.from(await Deno.readFile(file));
    // The table comes before its index.
    const key = whole.indexOf(DEAD_KEY);
    const page = key - key % PAGE_BYTES;
    const indexPage = whole.lastIndexOf(DEAD_KEY) - whole.lastIndexOf(DEAD_KEY) % PAGE_BYTES;
    const flips = {
      "a key": [key + 1, 1],
      "the number of entries in a page": [page + 4, 8],
      "the type of a page": [page, 1],
      "the type of a page of the index": [indexPage, 1],
    } as const;
    for (const [name, [at, bit]] of Object.entries(flips)) {
      await Deno.writeFile(file, Uint8Array.from(whole).with(at, whole[at]! ^ bit));
      await assert.rejects(withRecords(), /records database is damaged .*run "refill/, name);
    }
    await Deno.writeFile(file, whole);
    assert.equal(await withRecords(), 4);
  } finally {
    await Deno.remove(path, { recursive: true });
  }
});
