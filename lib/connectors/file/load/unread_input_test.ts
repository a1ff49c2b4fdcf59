import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { StoppingSource } from "../../../../tests/support/stopping_source.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { withFolder } from "../../../steps/fixtures_test.ts";
import { FILE_SOURCE } from "../source.ts";

const IDS = Array.from({ length: STEP_LIMITS.pushRecords + 100 }, (_, i) => i);
const linesOf = (ids: number[]): string => ids.map((id) => `{"id":${id}}\n`).join("");

const ENCODERS: Readonly<Record<string, (ids: number[]) => Uint8Array>> = {
  plain: (ids) => Buffer.from(`${linesOf(ids)}\n\n\n\n\n\n`),
  gzip: (ids) => gzipSync(linesOf(ids)),
  "UTF-16": (ids) => Buffer.from(`\ufeff${linesOf(ids)}`, "utf16le"),
  Parquet: (data) =>
    new Uint8Array(parquetWriteBuffer({ columnData: [{ name: "id", data, type: "INT32" }] })),
};

/** `path` matches the pattern of `source`. */
function withSource(
  content: Uint8Array | string,
  body: (source: StoppingSource, path: string) => Promise<void>,
): Promise<void> {
  return withFolder(async (folder) => {
    await Deno.writeFile(`${folder}/a.in`, Buffer.from(content));
    await Deno.writeTextFile(`${folder}/other.in`, "");
    await body(new StoppingSource(FILE_SOURCE, `${folder}/*.in`, { folder }), `${folder}/a.in`);
  });
}

for (const [format, encode] of Object.entries(ENCODERS)) {
  const changes: Readonly<Record<string, (path: string) => Promise<void>>> = {
    removed: (path) => Deno.remove(path),
    replaced: (path) => Deno.writeFile(path, encode([-1])),
    cut: (path) => Deno.writeFile(path, encode(IDS.slice(0, -50))),
  };
  for (const [name, change] of Object.entries(changes)) {
    Deno.test(`a ${format} file that is ${name} is reported once, unless it was read to its end`, async () => {
      for (const room of [0, 1, Infinity]) {
        await withSource(encode(IDS), async (source, path) => {
          assert.deepEqual(await source.run(room), []);
          await change(path);
          const names = (await source.run()).map((report) => report.replace(/(?<=\.in) .*/s, ""));
          assert.deepEqual(names, room === Infinity ? [] : [path], `after ${room} pushes`);
          assert.deepEqual(await source.run(), []);
        });
      }
    });
  }

  Deno.test(`a ${format} file that is removed while it is open is no loss`, () =>
    withSource(encode(IDS), async (source, path) => {
      source.onPush = () => Deno.remove(path).catch(() => {});
      assert.deepEqual(await source.run(), []);
      assert.deepEqual(await source.run(), []);
    }));
}

Deno.test("a file that is cut while it is read is reported", async () => {
  const line = `"${"x".repeat(997)}"\n`;
  for (const size of [0, 1_900_000]) {
    await withSource(line.repeat(2_000), async (source, path) => {
      source.onPush = () => Deno.truncate(path, size);
      assert.equal((await source.run()).length, 1);
      assert.deepEqual(await source.run(), []);
    });
  }
});

Deno.test("lines that are appended and cut off while they wait for room are reported", () =>
  withSource(linesOf([1]), async (source, path) => {
    await source.run();
    await Deno.writeTextFile(path, linesOf([2]), { append: true });
    await source.run(0);
    await Deno.truncate(path, 9);
    assert.match((await source.run()).join(), /has shrunk from 18 to 9 bytes/);
  }));

Deno.test("a copy in place of a file, and another pattern, are no loss", () =>
  withSource(linesOf(IDS), async (source, path) => {
    await source.run(1);
    await Deno.copyFile(path, `${path}.copy`);
    await Deno.rename(`${path}.copy`, path);
    assert.deepEqual(await source.run(1), []);
    source.options = path.replace("a.in", "o*.in");
    assert.deepEqual(await source.run(), []);
  }));

Deno.test("a report does not show the value of a reference", () =>
  withFolder(async (folder) => {
    const path = `${folder}/very-secret.jsonl`;
    const source = new StoppingSource(FILE_SOURCE, { path: { env: "IN" } }, {
      folder,
      env: { IN: path },
    });
    await Deno.writeTextFile(path, linesOf([1]));
    await source.run(0);
    await Deno.writeTextFile(path, linesOf([22]));
    assert.match((await source.run()).join(), /^(?!.*very-secret).* was replaced/);
  }));
