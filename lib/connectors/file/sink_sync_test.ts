// A killed process leaves its writes in the page cache, so no test of crashes notices a missing sync.

import assert from "node:assert/strict";
import { FILE_OUTPUT_NAMES } from "../../formats/formats.ts";
import { call, record, testContext, withFolder, withSink } from "../../steps/fixtures_test.ts";
import type { JobEnding } from "../../steps/step.ts";
import { FILE_SINK } from "./sink.ts";

/** Records what each completed sync has made durable. */
class SyncWatch implements Disposable {
  readonly #open = Deno.open;
  readonly #sizesByInode = new Map<number | null, number>();
  #inodesByName = new Map<string, number | null>();

  constructor(private readonly folder: string) {
    Deno.open = async (path, options) => {
      const file = await this.#open(path, options);
      for (const method of ["sync", "syncData"] as const) {
        const sync = file[method].bind(file);
        file[method] = () => {
          const { ino, size } = file.statSync();
          const entries = this.#list().map(({ name, ino }) => [name, ino] as const);
          return sync().then(() => {
            if (path === folder) this.#inodesByName = new Map(entries);
            else this.#sizesByInode.set(ino, size);
          });
        };
      }
      return file;
    };
  }

  assertDurable(): void {
    const files = this.#list();
    assert.ok(files.some(({ size }) => size > 0), "no file has data");
    for (const { name, ino, size } of files) {
      assert.equal(this.#sizesByInode.get(ino), size, `the data of ${name} is not synced`);
      // Windows cannot sync a folder.
      if (Deno.build.os === "windows") continue;
      assert.equal(this.#inodesByName.get(name), ino, `the name of ${name} is not synced`);
    }
  }

  [Symbol.dispose](): void {
    Deno.open = this.#open;
  }

  #list(): (Deno.FileInfo & { readonly name: string })[] {
    return Array.from(Deno.readDirSync(this.folder), ({ name }) => {
      return { ...Deno.statSync(`${this.folder}/${name}`), name };
    });
  }
}

/** The last row adds a column, for which a CSV file is rewritten. */
const ROWS = [{ id: 1 }, { id: 2 }, { id: 3, note: "new" }];

const APPENDING = [
  ...FILE_OUTPUT_NAMES.filter((it) => it !== "xlsx").map((format) => ({ format })),
  { format: "jsonl", maxBytes: 1_024 },
  { format: "csv", maxBytes: 1_024 },
  { format: "jsonl", compression: "gzip" },
];

for (const options of APPENDING) {
  Deno.test(`a file is synced before its records are delivered: ${Object.values(options)}`, () =>
    withFolder(async (folder) => {
      using watch = new SyncWatch(folder);
      const all = { path: `${folder}/out`, ...options };
      await withSink(FILE_SINK, all, testContext({ folder }), async (sink) => {
        for (const row of ROWS) {
          assert.deepEqual(await call(sink, [record({ text: "x".repeat(600), ...row })]), ["done"]);
          watch.assertDurable();
        }
      });
    }));
}

for (const format of FILE_OUTPUT_NAMES) {
  Deno.test(`a replaced file is synced before its job ends: ${format}`, () =>
    withFolder(async (folder) => {
      using watch = new SyncWatch(folder);
      const ending: JobEnding = {};
      const context = testContext({ folder, ending, mode: { kind: "whole_job", job: {} } });
      const options = { path: `${folder}/out`, format, replace: true };
      await withSink(FILE_SINK, options, context, async (sink) => {
        await call(sink, ROWS.map((row) => record(row)));
        await ending.output?.prepare();
        await ending.output?.commit();
        await ending.output?.close();
        watch.assertDurable();
      });
    }));
}
