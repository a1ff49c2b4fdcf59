// Imitates what Windows refuses for open files. Wine allows some of it.

import assert from "node:assert/strict";
import { systemTimers } from "../../base/system.ts";
import { columnsInPath, toFolder } from "../../formats/hive_paths.ts";
import { call, record, testContext, withFolder, withSink } from "../../steps/fixtures_test.ts";
import { PermanentError, StepUnavailableError } from "../../steps/step.ts";
import { FILE_SINK } from "./sink.ts";

class WindowsFiles implements Disposable {
  readonly #open = Deno.open;
  readonly #rename = Deno.rename;
  readonly #openPaths = new Map<Deno.FsFile, string>();
  /** How many further attempts to write find the file open in another program. */
  busyCount = 0;

  constructor() {
    Deno.open = async (path, options) => {
      if (options?.append && this.busyCount-- > 0) {
        throw new Error(`The process cannot access the file. (os error 32): open '${path}'`);
      }
      const file = await this.#open(path, options);
      const close = file.close.bind(file);
      this.#openPaths.set(file, String(path));
      file.close = file[Symbol.dispose] = () => void (this.#openPaths.delete(file) && close());
      if (options?.append) file.truncate = () => Promise.reject(denied("ftruncate"));
      return file;
    };
    Deno.rename = (from, to) =>
      this.#openPaths.values().some((it) => it === to)
        ? Promise.reject(denied("rename"))
        : this.#rename(from, to);
  }

  [Symbol.dispose](): void {
    Deno.open = this.#open;
    Deno.rename = this.#rename;
  }
}

function denied(call: string): Error {
  return new Deno.errors.PermissionDenied(`Access is denied. (os error 5): ${call}`);
}

/** Appends one record to a file with this content, and returns the new content. */
async function append(name: string, content: string, busyCount = 0): Promise<string> {
  let written = "";
  await withFolder(async (folder) => {
    const path = `${folder}/${name}`;
    await Deno.writeTextFile(path, content);
    using files = new WindowsFiles();
    files.busyCount = busyCount;
    const timers = {
      ...systemTimers,
      after: (ms: number, run: () => void) => systemTimers.after(ms <= 1_000 ? 0 : ms, run),
    };
    const options = { path, format: name.split(".")[1] };
    await withSink(FILE_SINK, options, testContext({ folder, timers }), async (sink) => {
      assert.deepEqual(await call(sink, [record({ id: 2, city: "Bonn" })]), ["done"]);
    });
    written = await Deno.readTextFile(path);
  });
  return written;
}

Deno.test("a cut line is removed although a handle for appending cannot truncate", async () => {
  assert.equal(await append("a.jsonl", '{"id":1}\n{"id":'), '{"id":1}\n{"id":2,"city":"Bonn"}\n');
  assert.equal(await append("a.csv", 'id,city\n1,"Ber'), "id,city\n2,Bonn\n");
});

Deno.test("a CSV file gets a column although an open file cannot be replaced", async () => {
  assert.equal(await append("a.csv", "id\n1\n"), "id,city\n1,\n2,Bonn\n");
});

Deno.test("a sink waits briefly for a file that another program has open, then says so", async () => {
  assert.equal(await append("a.csv", "id,city\n", 3), "id,city\n2,Bonn\n");
  await assert.rejects(append("a.csv", "id,city\n", Infinity), (error: Error) => {
    assert.match(error.message, /a\.csv: another program has the file open; close it there$/);
    return error instanceof StepUnavailableError && !(error instanceof PermanentError);
  });
});

Deno.test("a dot at the end of a partition's value is escaped only where it would be dropped", () => {
  assert.equal(toFolder("name", "Acme Inc."), "name=Acme%20Inc./");
  assert.equal(toFolder("name", "A.B..", true), "name=A.B.%2E/");
  assert.equal(columnsInPath("name=A.B.%2E/o.csv").get("name"), "A.B..");
});
