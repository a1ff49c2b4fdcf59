import assert from "node:assert/strict";
import { fillDisk, withSmallDisk } from "../../../tests/support/storage/small_disk.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import {
  call,
  readAll,
  record,
  testContext,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import { FILE_SOURCE } from "./source.ts";
import { FILE_SINK } from "./sink.ts";

const numbers = (...values: number[]) => values.map((value) => record(value));

/** Names and contents of all files. */
async function filesIn(folder: string): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  const names = (await Array.fromAsync(Deno.readDir(folder))).map(({ name }) => name).sort();
  for (const name of names) files[name] = await Deno.readTextFile(`${folder}/${name}`);
  return files;
}

Deno.test("every record is a line, also if its JSON has several", () =>
  withFolder(async (folder) => {
    const path = `${folder}/new/out.jsonl`;
    await withSink(FILE_SINK, path, testContext({ folder }), async (sink) => {
      const results = await call(sink, [
        record('{\n  "a": "x  \\n",\r\n  "b": 1.10\n}'),
        record("two\nlines"),
        record("text"),
      ]);
      assert.deepEqual(results, [
        "done",
        "the payload has several lines and is not JSON",
        "done",
      ]);
    });
    assert.equal(await Deno.readTextFile(path), '{"a": "x  \\n","b": 1.10}\ntext\n');
  }));

Deno.test("concurrent calls do not mix their lines", () =>
  withFolder(async (folder) => {
    const path = `${folder}/out.jsonl`;
    await withSink(FILE_SINK, path, testContext({ folder }), async (sink) => {
      await Promise.all([call(sink, numbers(1, 2)), call(sink, numbers(3, 4))]);
      await Deno.remove(path);
      await call(sink, numbers(5));
    });
    assert.equal(await Deno.readTextFile(path), "5\n");
  }));

Deno.test("a part of a line from a crash is cut off, a complete line is kept", async () => {
  const cases = { '{"a":1}\n{"b"': '{"a":1}\n7\n', '{"a":1}': '{"a":1}\n7\n', text: "text\n7\n" };
  for (const [before, after] of Object.entries(cases)) {
    await withFolder(async (folder) => {
      const path = `${folder}/out.jsonl`;
      await Deno.writeTextFile(path, before);
      await withSink(FILE_SINK, path, testContext({ folder }), async (sink) => {
        await call(sink, numbers(7));
      });
      assert.equal(await Deno.readTextFile(path), after);
    });
  }
});

Deno.test("a new file is begun by size, and old ones are removed", () =>
  withFolder(async (folder) => {
    const clock = { monotonic: () => 0, wall: () => Date.UTC(2026, 11, 17, 10, 15) };
    const options = { path: `${folder}/out.jsonl`, maxBytes: 6, keep: 2 };
    await withSink(FILE_SINK, options, testContext({ folder, clock }), async (sink) => {
      for (let i = 1; i <= 9; i += 2) await call(sink, numbers(i, i + 1));
    });
    assert.deepEqual(await filesIn(folder), {
      "out-20261217T101500002Z.jsonl": "5\n6\n",
      "out-20261217T101500003Z.jsonl": "7\n8\n",
      "out.jsonl": "9\n10\n",
    });
  }));

Deno.test("a new file is begun in a new period", () =>
  withFolder(async (folder) => {
    const time = new VirtualTime();
    const path = `${folder}/out.jsonl`;
    const clock = { monotonic: () => 0, wall: () => Date.now() + time.monotonic() };
    await withSink(
      FILE_SINK,
      { path, every: "day" },
      testContext({ folder, clock }),
      async (sink) => {
        await call(sink, numbers(1));
        await time.advance(86_400_000);
        await call(sink, numbers(2));
      },
    );
    assert.deepEqual(Object.values(await filesIn(folder)), ["1\n", "2\n"]);
  }));

Deno.test("the source reads what the sink has written, file after file", () =>
  withFolder(async (folder) => {
    const context = testContext({ folder });
    const options = { path: `${folder}/out.jsonl`, maxBytes: 10 };
    await withSink(FILE_SINK, options, context, async (sink) => {
      for (let i = 0; i < 10; i++) await call(sink, numbers(i));
    });
    assert.deepEqual(await readAll(FILE_SOURCE, options.path, context), ["5", "6", "7", "8", "9"]);
  }));

Deno.test("a full disk blocks the stage, and leaves no part of a line", async () => {
  await withSmallDisk(1024 ** 2, async (folder) => {
    const path = `${folder}/out.jsonl`;
    await withSink(FILE_SINK, path, testContext({ folder }), async (sink) => {
      await call(sink, numbers(1));
      const filler = await fillDisk(folder, 5_000);
      const large = [record("x".repeat(3_000)), record("y".repeat(9_000))];
      const message = /out\.jsonl: .*[Nn]o space/;
      await assert.rejects(call(sink, large), { name: "StepUnavailableError", message });
      assert.equal(await Deno.readTextFile(path), "1\n");
      await Deno.remove(filler);
      assert.deepEqual(await call(sink, large), ["done", "done"]);
    });
  });
});

Deno.test("sinks that share a file append all their lines", () =>
  withFolder(async (folder) => {
    const options = { path: `${folder}/all.jsonl`, maxBytes: "10MB" };
    await Promise.all(["a", "b", "c"].map((pipelineId) =>
      withSink(FILE_SINK, options, testContext({ folder, pipelineId }), async (sink) => {
        for (let n = 0; n < 20; n++) await call(sink, [record({ pipelineId, n })]);
      })
    ));
    assert.equal(new Set((await Deno.readTextFile(options.path)).trim().split("\n")).size, 60);
  }));

Deno.test("a folder is not rotated", () =>
  withFolder(async (folder) => {
    await Deno.mkdir(`${folder}/out`);
    const options = { path: `${folder}/out/`, maxBytes: 1 };
    await withSink(FILE_SINK, options, testContext({ folder }), async (sink) => {
      await assert.rejects(call(sink, [record({})]), /out\/ is a folder; name a file$/);
    });
    assert.deepEqual((await Array.fromAsync(Deno.readDir(folder))).map(({ name }) => name), [
      "out",
    ]);
  }));
