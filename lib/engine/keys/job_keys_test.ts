import assert from "node:assert/strict";
import { join } from "@std/path";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { record, withFolder } from "../../steps/fixtures_test.ts";
import { KEY_BYTES, PermanentError } from "../../steps/mod.ts";
import { JobKeys } from "./job_keys.ts";

const keyOf = (number: number) => new Uint8Array(KEY_BYTES).fill(number);

async function open(folder: string, { sinceMs = 0, key = "record.json.id", id = "dedupe" } = {}) {
  const stages = [{ id, builtin: "dedupe", config: new Map([["key", key]]) }];
  const warnings: string[] = [];
  const loaded: number[] = [];
  const spec = { id: "p", stages } as unknown as PipelineSpec;
  const keys = await JobKeys.open(folder, [spec], ({ text }) => warnings.push(text));
  // No run of these tests is killed.
  await keys.close();
  const stage = keys.of("p", id)!;
  await stage.load(sinceMs, (key) => loaded.push(key[0]!));
  const add = (number: number, sequence = number, idempotencyKey = "") =>
    stage.add(keyOf(number), number, record("", { sequence, idempotencyKey }));
  return { keys, add, loaded, warnings };
}

function fileIn(folder: string): string {
  const only = (path: string) => join(path, [...Deno.readDirSync(path)][0]!.name);
  return only(only(join(folder, "dedupe")));
}

Deno.test("a key is kept only when its record is finished and no dead letter", () =>
  withFolder(async (folder) => {
    const { keys, add } = await open(folder);
    for (const number of [1, 2, 3, 7, 8]) add(number);
    add(4, 4, "0");
    add(5, 4, "1");
    for (const [sequence, idempotencyKey] of [[2, ""], [3, "5"], [4, "1/0"], [7, ""]] as const) {
      keys.onDeadLetter(record("", { sequence, idempotencyKey }));
    }
    await keys.save(({ sequence }) => sequence <= 4n);
    assert.deepEqual((await open(folder)).loaded, [1, 4]);
    await keys.save(() => true);
    assert.deepEqual((await open(folder)).loaded, [1, 4, 8]);
  }));

Deno.test("keys follow their expression, and leave the file when they have expired", () =>
  withFolder(async (folder) => {
    const { keys, add } = await open(folder);
    for (const number of [1, 2, 3]) add(number);
    await keys.save(() => true);
    assert.deepEqual((await open(folder, { id: "dedupe-2", sinceMs: 2 })).loaded, [3]);
    assert.deepEqual((await open(folder)).loaded, [3]);
    const { loaded, warnings } = await open(folder, { key: "record.json.name" });
    assert.deepEqual(loaded, []);
    assert.match(warnings.join(), /a dedupe step has changed/);
  }));

Deno.test("a damaged file gives the keys before the damage, and a newer one is refused", () =>
  withFolder(async (folder) => {
    const { keys, add } = await open(folder);
    for (const number of [1, 2]) {
      add(number);
      await keys.save(() => true);
    }
    const bytes = await Deno.readFile(fileIn(folder));
    // The stored format: a change needs a new number.
    assert.equal(
      bytes.subarray(0, 79).toHex(),
      `${new TextEncoder().encode("conveyor dedupe keys 1\n").toHex()}30000000f5b74368${
        "01".repeat(40)
      }000000000000f03f`,
    );
    for (const damaged of [bytes.subarray(0, -1), bytes.subarray(0, 82), bytes.with(100, 9)]) {
      await Deno.writeFile(fileIn(folder), damaged);
      const again = await open(folder);
      assert.deepEqual(again.loaded, [1]);
      assert.match(again.warnings.join(), /was damaged/);
      again.add(3);
      await again.keys.save(() => true);
      const { loaded, warnings } = await open(folder);
      assert.deepEqual([loaded, warnings], [[1, 3], []]);
    }
    await Deno.writeTextFile(fileIn(folder), "conveyor dedupe keys 2\n");
    await assert.rejects(open(folder), PermanentError);
  }));
