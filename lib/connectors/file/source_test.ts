import assert from "node:assert/strict";
import { STEP_LIMITS } from "../../base/mod.ts";
import { dirname } from "@std/path";
import { until } from "../../../tests/support/until.ts";
import { needs } from "../../../tests/support/needs/mod.ts";
import { readAll, SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { FILE_SOURCE } from "./source.ts";
import { ON_NODE } from "../../steps/step.ts";

const lines = (...numbers: number[]) => numbers.map((n) => `{"n":${n}}\n`).join("");
const payloads = (...numbers: number[]) => numbers.map((n) => `{"n":${n}}`);

/** A file that is followed while `body` changes it. */
function followed(
  body: (file: {
    readonly folder: string;
    readonly path: string;
    readonly start: (from?: SourceRun) => SourceRun;
    readonly append: (text: string) => Promise<void>;
  }) => Promise<void>,
): () => Promise<void> {
  return () =>
    withFolder(async (folder) => {
      const path = `${folder}/orders.jsonl`;
      const context = testContext({ folder, mode: ON_NODE });
      const source = openSource(FILE_SOURCE, { path, follow: true }, context);
      const runs: SourceRun[] = [];
      const start = (previous?: SourceRun) => {
        const run = new SourceRun(source, { from: previous?.resumeAfter(-1) });
        runs.push(run);
        return run;
      };
      const append = (text: string) => Deno.writeTextFile(path, text, { append: true });
      try {
        await body({ folder, path, start, append });
      } finally {
        for (const run of runs) await run.stop();
      }
    });
}

Deno.test("a file is read to its end, also a last line without a newline", () =>
  withFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/a.jsonl`, `\ufeff${lines(1)}\r\n\n${lines(2)}{"n":3}`);
    const context = testContext({ folder });
    assert.deepEqual(await readAll(FILE_SOURCE, `${folder}/a.jsonl`, context), payloads(1, 2, 3));
  }));

Deno.test("a run that is stopped in the middle of a file pushes nothing but whole records", () =>
  withFolder(async (folder) => {
    const numbers = Array.from({ length: 3 * STEP_LIMITS.pushRecords }, (_, i) => i);
    await Deno.writeTextFile(`${folder}/a.jsonl`, lines(...numbers));
    const source = openSource(FILE_SOURCE, `${folder}/a.jsonl`, testContext({ folder }));
    const first = new SourceRun(source, { onPush: () => Promise.resolve(void first.stop()) });
    await first.finished;
    assert.deepEqual(first.payloads, payloads(...numbers.slice(0, STEP_LIMITS.pushRecords)));
    const second = new SourceRun(source, { from: first.resumeAfter(-1) });
    await second.finished;
    assert.deepEqual(second.payloads, payloads(...numbers.slice(STEP_LIMITS.pushRecords)));
  }));

Deno.test(
  "a followed file is read as it grows, and a line counts once it is complete",
  followed(async ({ start, append }) => {
    const run = start();
    await append(lines(1) + '{"n"');
    assert.deepEqual(await run.waitFor(1), payloads(1));
    for (const part of [":2", "}", "\n", lines(3)]) await append(part);
    assert.deepEqual(await run.waitFor(3), payloads(1, 2, 3));
  }),
);

Deno.test(
  "a restart resumes behind the committed record, with the same numbers",
  followed(async ({ start, append }) => {
    await append(lines(1, 2, 3));
    const first = start();
    await first.waitFor(3);
    await first.stop();
    await append(lines(4));
    const second = start(first);
    assert.deepEqual(await second.waitFor(1), payloads(4));
    const source = first.records[0]!;
    assert.equal(second.records[0]!.sequence - source.sequence, 3n * BigInt(lines(1).length));
  }),
);

Deno.test(
  "a truncated file is read from its beginning",
  followed(async ({ path, start, append }) => {
    const run = start();
    await append(lines(1, 2));
    await run.waitFor(2);
    await Deno.writeTextFile(path, lines(3));
    await run.waitFor(3);
    // Grown beyond the old size before it is looked at.
    await Deno.writeTextFile(path, lines(4, 5, 6, 7));
    assert.deepEqual(await run.waitFor(7), payloads(1, 2, 3, 4, 5, 6, 7));
  }),
);

Deno.test(
  "a rotated file is read to its end before the new one",
  followed(async ({ path, start, append }) => {
    const run = start();
    await append(lines(1));
    await run.waitFor(1);
    await Deno.rename(path, `${path}.1`);
    await Deno.writeTextFile(path, "");
    // The writer still uses the old file.
    await Deno.writeTextFile(`${path}.1`, `${lines(2)}{"n":3}`, { append: true });
    await run.waitFor(2);
    await append(lines(4));
    assert.deepEqual(await run.waitFor(4), payloads(1, 2, 3, 4));
    const sequences = run.records.map(({ sequence }) => sequence);
    assert.deepEqual(sequences, sequences.toSorted((a, b) => a < b ? -1 : 1));
  }),
);

Deno.test(
  "files that were rotated while nothing was read are read in their order",
  followed(async ({ path, start, append }) => {
    await append(lines(1, 2));
    const first = start();
    await first.waitFor(2);
    await first.stop();
    await append(lines(3));
    for (const [i, name] of ["orders.jsonl.2", "orders.jsonl.1"].entries()) {
      await Deno.rename(path, path.replace("orders.jsonl", name));
      await Deno.writeTextFile(path, lines(4 + i));
      // Modification times have a resolution of milliseconds.
      await until("a later time", async () => {
        await Deno.utime(path, new Date(), new Date());
        const times = await Promise.all(
          [path, path.replace("orders.jsonl", name)].map((one) => Deno.stat(one)),
        );
        return times[0]!.mtime! > times[1]!.mtime! || undefined;
      });
    }
    assert.deepEqual(await start(first).waitFor(3), payloads(3, 4, 5));
  }),
);

Deno.test(
  "a file that vanishes is read again when it is back",
  followed(async ({ path, start, append }) => {
    const run = start();
    await append(lines(1));
    await run.waitFor(1);
    await Deno.remove(path);
    await append(lines(2));
    assert.deepEqual(await run.waitFor(2), payloads(1, 2));
  }),
);

Deno.test("every file that matches a pattern is a partition with a stable number", () =>
  withFolder(async (folder) => {
    await Deno.mkdir(`${folder}/b.jsonl`);
    for (const [i, name] of ["a", "c"].entries()) {
      await Deno.writeTextFile(`${folder}/${name}.jsonl`, lines(i));
    }
    const source = openSource(FILE_SOURCE, `${folder}/*.jsonl`, testContext({ folder }));
    const { signal } = new AbortController();
    const partitions = await source.partitions(signal);
    assert.equal(partitions.length, 2);
    for (const partition of partitions) {
      const run = new SourceRun(source, { partition });
      await run.finished;
      const file = run.records[0]?.metadata?.get("file");
      assert.equal(run.payloads[0], file?.endsWith("a.jsonl") ? '{"n":0}' : '{"n":1}');
    }
    await Deno.writeTextFile(`${folder}/0.jsonl`, "");
    const more = await source.partitions(signal);
    assert.deepEqual(partitions.filter((one) => !more.includes(one)), []);
  }));

async function assertUnreadable(
  folder: string,
  cases: Readonly<Record<string, RegExp>>,
): Promise<void> {
  for (const [name, message] of Object.entries(cases)) {
    const reading = readAll(FILE_SOURCE, `${folder}/${name}`, testContext({ folder }));
    await assert.rejects(reading, { name: "StepUnavailableError", message }, name);
  }
}

Deno.test("paths that cannot be read are reported", () =>
  withFolder(async (folder) => {
    await Deno.mkdir(`${folder}/sub`);
    await assertUnreadable(folder, {
      "nope.jsonl": /nope\.jsonl does not exist$/,
      "nope/*.csv": /nope\/\*\.csv matches no file$/,
      "data/x": /is in the data directory, which steps may not use$/,
      "../x": /is outside of the folders that steps may use .*; add its folder to steps\.paths/,
      sub: /sub is a folder; name its files with a pattern/,
    });
  }));

Deno.test("links that cannot be read are reported", () =>
  withFolder(async (folder) => {
    await needs("symlinks");
    await Deno.symlink(Deno.execPath(), `${folder}/link`);
    await Deno.symlink("data/new", `${folder}/dangling`, { type: "file" });
    await assertUnreadable(folder, {
      dangling: /is a link to data\/new, which does not exist$/,
      link: /is outside of the folders/,
    });
  }));

Deno.test("patterns match folders, alternatives and names with their own characters", () =>
  withFolder(async (folder) => {
    const names = ["export [1].csv", "a/b/c.csv", "a/.hidden.csv", "a/d.csv", "x [2]/e.csv"];
    for (const name of names) {
      await Deno.mkdir(dirname(`${folder}/${name}`), { recursive: true });
      await Deno.writeTextFile(`${folder}/${name}`, `name\n${name}\n`);
    }
    const match = async (pattern: string) => {
      const source = openSource(FILE_SOURCE, `${folder}/${pattern}`, testContext({ folder }));
      const partitions = await source.partitions(new AbortController().signal);
      const runs = partitions.map((partition) => new SourceRun(source, { partition }));
      for (const run of runs) await run.finished;
      return runs.flatMap(({ payloads }) => payloads.map((it) => JSON.parse(it).name));
    };
    assert.deepEqual(await match("export [1].csv"), ["export [1].csv"]);
    assert.deepEqual(await match("x [2]/*.csv"), ["x [2]/e.csv"]);
    assert.deepEqual(await match("a/**/*.csv"), ["a/b/c.csv", "a/d.csv"]);
    assert.deepEqual(await match("a/**"), ["a/b/c.csv", "a/d.csv"]);
    assert.deepEqual(await match("*/{d,e,b/c}.csv"), ["a/b/c.csv", "a/d.csv", "x [2]/e.csv"]);
  }));
