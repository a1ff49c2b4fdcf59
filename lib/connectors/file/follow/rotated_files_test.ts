import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { until } from "../../../../tests/support/until.ts";
import { needs } from "../../../../tests/support/needs/mod.ts";
import type { Clock } from "../../../base/mod.ts";
import { systemClock } from "../../../base/system.ts";
import { openSource } from "../../../engine/catalog/open_step.ts";
import { SourceRun, testContext, withFolder } from "../../../steps/fixtures_test.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import { IN_TRIAL, ON_NODE, type Progress, type ResumePoint } from "../../../steps/step.ts";
import { FILE_SOURCE } from "../source.ts";

/** A folder of logs, and runs of a source that keep their positions. Each write has a later time. */
class Logs {
  readonly #points = new Map<number, ResumePoint>();
  readonly notices = new Set<string>();
  readonly warnings = new Set<string>();
  path = "a.log";
  format = "raw";
  nowMs = Date.now() - 3_600_000;
  #monotonicMs = 0;
  /** Every wait for a file to become quiet is over at once. */
  readonly #clock: Clock = {
    wall: () => this.nowMs,
    monotonic: () => this.#monotonicMs += 5_000,
  };

  constructor(private readonly folder: string) {}

  at(name: string): string {
    return `${this.folder}/${name}`;
  }

  /** Synchronous, so that a running source sees no state in between. */
  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      Deno.writeFileSync(this.at(name), name.endsWith(".gz") ? gzipSync(text) : Buffer.from(text));
      const time = new Date(this.nowMs += 2_000);
      Deno.utimeSync(this.at(name), time, time);
    }
  }

  rotate(to: string, files: Readonly<Record<string, string>>): void {
    Deno.renameSync(this.at("a.log"), this.at(to));
    this.write(files);
  }

  async start(endsWithInput: boolean): Promise<SourceRun[]> {
    const points = this.#points;
    const warn = (message: string) => this.warnings.add(message.replaceAll(`${this.folder}/`, ""));
    const status = new StageNotices(systemClock, {
      onWarning: warn,
      store: (_key, message) => {
        this.notices.add(message.replaceAll(`${this.folder}/`, ""));
        return Promise.resolve();
      },
    });
    const context = testContext({
      folder: this.folder,
      status,
      clock: this.#clock,
      mode: endsWithInput ? IN_TRIAL : ON_NODE,
      positions: () => new Map(points.entries().map(([number, it]) => [number, it.position])),
    });
    const options = { path: this.at(this.path), follow: true, format: this.format };
    const source = openSource(FILE_SOURCE, options, context);
    return (await source.partitions(new AbortController().signal)).map((partition) => {
      const from = points.get(partition);
      let markedCount = 0;
      const progress: Progress = {
        usedUpTo: 0n,
        rebase: () => {},
        committed: () => ({ offset: 0n, position: undefined }),
        mark(position) {
          markedCount = run.records.length;
          points.set(partition, {
            sequence: (run.records.at(-1) ?? from)?.sequence ?? 0n,
            position,
          });
        },
      };
      const run: SourceRun = new SourceRun(source, { partition, from, progress });
      void run.finished.then(() => {
        if (run.records.length > markedCount) points.set(partition, run.resumeAfter(-1));
      });
      return run;
    });
  }

  /** Returns the lines of one job. */
  async read(): Promise<string> {
    const lines: string[] = [];
    for (const run of await this.start(true)) {
      await run.finished;
      lines.push(...await run.stop());
    }
    return lines.join(" ");
  }

  /** The files that notices name. */
  get reported(): string[] {
    return [...this.notices].map((it) => it.split(" ")[0]!);
  }
}

function test(name: string, body: (logs: Logs) => Promise<void>): void {
  Deno.test(name, () => withFolder((folder) => body(new Logs(folder))));
}

test("a log that was empty is read from its first rotated file on", async (logs) => {
  logs.write({ "a.log.3": "history\n", "a.log": "" });
  assert.equal(await logs.read(), "");
  logs.write({ "a.log": "2\n" });
  logs.rotate("a.log.1", { "a.log": "3\n" });
  assert.deepEqual([await logs.read(), await logs.read(), logs.reported], ["2 3", "", []]);
});

test("the copies of a log that was empty are read", async (logs) => {
  logs.write({ "a.log": "" });
  await logs.read();
  logs.write({ "a.log.2.gz": "1\n", "a.log.1": "2\n", "a.log": "3\n" });
  assert.deepEqual([await logs.read(), logs.reported], ["1 2 3", []]);
});

test("the backup of a log that was empty is not read", async (logs) => {
  logs.write({ "a.log": "" });
  await logs.read();
  logs.write({ "a.log.bak": "1\n", "a.log": "1\n2\n" });
  assert.deepEqual([await logs.read(), logs.reported], ["1 2", []]);
  assert.match([...logs.warnings].join(), /^a.log.bak equals the first 2 bytes/);
});

test("a new log of a pattern is read from its first rotated file on", async (logs) => {
  logs.path = "*.log";
  logs.write({ "b.log.2": "history\n", "a.log": "1\n" });
  assert.equal(await logs.read(), "1");
  logs.write({ "b.log.1": "2\n", "b.log.pos": "other\n", "b.log": "3\n" });
  assert.deepEqual([await logs.read(), logs.reported], ["2 3", []]);
});

test("a log that appears in the second of the last run is searched for rotated files", async (logs) => {
  logs.path = "*.log";
  logs.write({ "a.log": "1\n" });
  logs.nowMs = Date.now();
  await logs.read();
  logs.write({ "b.log.1": "2\n", "b.log": "3\n" });
  assert.equal(await logs.read(), "2 3");
});

for (
  const [first, second] of [
    ["a.log.Mon", "a.log.Tue"],
    ["2026-12-28-a.log", "2026-12-29-a.log"],
    ["a.log.old.1", "a.log.old"],
    ["a.log.2", "a.log.1.xz"],
    ["a.1.log", "a.8080.log"],
  ] as const
) {
  test(`${second} after ${first} is reported, and not read`, async (logs) => {
    logs.write({ "a.log": "1\n" });
    await logs.read();
    logs.rotate(first, { [second]: "2\n", "a-error.log": "other\n", "a.log": "3\n" });
    assert.deepEqual([await logs.read(), logs.reported], ["3", [second]]);
  });
}

test("a target that a link had during a stop is reported", async (logs) => {
  await needs("symlinks");
  logs.write({ "day-1": "1\n" });
  await Deno.symlink("day-1", logs.at("a.log"), { type: "file" });
  await logs.read();
  logs.write({ "day-2": "2\n", "day-3": "3\n" });
  await Deno.remove(logs.at("a.log"));
  await Deno.symlink("day-3", logs.at("a.log"), { type: "file" });
  assert.deepEqual([await logs.read(), logs.reported], ["3", ["day-2"]]);
});

for (
  const [older, newer] of [["a.log.20261228", "a.log.20261229"], ["a.log.2", "a.log.1"]] as const
) {
  test(`${older} is not read again when it is compressed late`, async (logs) => {
    logs.write({ "a.log": "1\n" });
    await logs.read();
    logs.rotate(newer, { [`${older}.gz`]: "0\n", "a.log": "2\n" });
    assert.deepEqual([await logs.read(), logs.reported], ["2", []]);
  });

  test(`${newer} is read when ${older} is compressed after it`, async (logs) => {
    logs.write({ "a.log": "1\n" });
    await logs.read();
    logs.write({ [newer]: "3\n", [`${older}.gz`]: "1\n2\n", "a.log": "4\n" });
    assert.deepEqual([await logs.read(), logs.reported], ["2 3 4", []]);
  });
}

test("a truncation during a stop is noticed although the banner is the same", async (logs) => {
  logs.write({ "a.log": "v1\n" });
  await logs.read();
  logs.write({ "a.log.1": "v1\nold\n", "a.log": "v1\nnew\n" });
  assert.deepEqual([await logs.read(), await logs.read(), logs.reported], ["old v1 new", "", []]);
});

test("a running source notices a truncation although the banner is the same", async (logs) => {
  logs.write({ "a.log": "v1\n" });
  const [run] = await logs.start(false) as [SourceRun];
  try {
    await run.waitFor(1);
    logs.write({ "a.log.1": "v1\nold\n", "a.log": "v1\nnew\n" });
    await until("the new line", () => run.payloads.includes("new") || undefined);
  } finally {
    await run.stop();
  }
  assert.deepEqual(run.payloads, ["v1", "old", "v1", "new"]);
});

test("a compressed copy is reported if it does not prove a truncation", async (logs) => {
  await needs("creation-times");
  logs.write({ "a.log": "v1\n" });
  await logs.read();
  logs.write({ "a.log.1.gz": "v1\nold\n", "a.log": "v1\nnew\n" });
  assert.deepEqual([await logs.read(), logs.reported], ["new", ["a.log.1.gz"]]);
});

test("a copy with which the log starts gets a warning, and no notice", async (logs) => {
  logs.write({ "a.log": "v1\n" });
  await logs.read();
  logs.write({ "a.log.1": "v1\n", "a.log": "v1\nnew\n" });
  assert.deepEqual([await logs.read(), logs.reported], ["new", []]);
  assert.match([...logs.warnings].join(), /^a.log.1 equals the first 3 bytes/);
});

test("NUL bytes at the start of a log are skipped", async (logs) => {
  logs.format = "json";
  const hole = "\0".repeat(300_000);
  logs.write({ "a.log": `${hole}{"n":1}\n` });
  assert.equal(await logs.read(), '{"n":1}');
  logs.write({ "a.log": `${hole}{"n":1}\n{"n":2}\n` });
  assert.equal(await logs.read(), '{"n":2}');
});
