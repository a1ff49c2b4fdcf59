import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { until } from "../../../tests/support/until.ts";
import { needs } from "../../../tests/support/needs/mod.ts";
import type { Clock } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { retryWhileBusy } from "../../formats/files/busy_file.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import { type OpenSource, openSource } from "../../engine/catalog/open_step.ts";
import { FILE_SINK } from "./sink.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { IN_TRIAL, ON_NODE, type ResumePoint } from "../../steps/step.ts";
import { FILE_SOURCE } from "./source.ts";

/** A folder with a source as a node runs it. */
class Folder {
  readonly status = new StageNotices(systemClock);
  readonly runs: SourceRun[] = [];
  /** Runs between the steps of the source. */
  onClock = (): void => {};
  /** By which the monotonic clock of the source is ahead. */
  #skippedMs = 0;
  readonly #clock: Clock = {
    wall: () => {
      this.onClock();
      return systemClock.wall();
    },
    monotonic: () => systemClock.monotonic() + this.#skippedMs,
  };

  constructor(readonly path: string) {}

  open(name: string, options?: object, endsWithInput = false): OpenSource {
    const context = testContext({
      folder: this.path,
      status: this.status,
      clock: this.#clock,
      mode: endsWithInput ? IN_TRIAL : ON_NODE,
    });
    return openSource(FILE_SOURCE, { path: this.at(name), ...options }, context);
  }

  async start(name: string, options?: object, from?: ResumePoint, onPush = async () => {}) {
    const source = this.open(name, options);
    const [partition = 0] = await source.partitions(new AbortController().signal);
    this.runs.push(new SourceRun(source, { partition, from, onPush }));
    return this.runs.at(-1)!;
  }

  at(name: string): string {
    return `${this.path}/${name}`;
  }

  write(name: string, content: string | Uint8Array, append = false): Promise<void> {
    return Deno.writeFile(this.at(name), Buffer.from(content), { append });
  }

  /** As if nothing had been written for a minute. */
  rest(name: string): Promise<void> {
    const past = new Date(Date.now() - 60_000);
    return Deno.utime(this.at(name), past, past);
  }

  skip(ms: number): void {
    this.#skippedMs += ms;
  }

  /** Lets time pass quickly until `poll` returns a value. */
  hurry<T>(what: string, poll: () => Promise<T | undefined> | T | undefined): Promise<T> {
    return until(what, () => {
      this.skip(1_000);
      return poll();
    });
  }

  async hurryTo(run: SourceRun, count: number): Promise<readonly string[]> {
    await this.hurry(`${count} records`, () => run.records.length >= count || run.error);
    return await run.waitFor(count);
  }

  warning(): Promise<string> {
    return until("a warning", () => this.status.warnings[0]);
  }
}

function test(name: string, body: (folder: Folder) => Promise<void>): void {
  Deno.test(name, () =>
    withFolder(async (path) => {
      const folder = new Folder(path);
      try {
        await body(folder);
      } finally {
        for (const run of folder.runs) await run.stop();
      }
    }));
}

const FOLLOW = { follow: true, format: "raw" };
const READ_AGAIN = /^[^,]+ is read from its start, since it differs from the file that was read/;
const stock = (run: SourceRun) => run.payloads.map((it) => JSON.parse(it).stock);

test("a file that is still being copied is read whole", async (folder) => {
  await folder.write("a.csv", "");
  const run = await folder.start("*.csv");
  await folder.write("a.csv", "id,stock\n1,100\n2,2", true);
  await run.waitFor(1);
  await folder.write("a.csv", "50\n3,300", true);
  await run.waitFor(2);
  await folder.rest("a.csv");
  await run.waitFor(3);
  assert.deepEqual(stock(run), ["100", "250", "300"]);
});

test("a last line that is continued after all is delivered again in full", async (folder) => {
  await folder.write("a.csv", "id,stock\n1,2");
  await folder.rest("a.csv");
  const run = await folder.start("a.csv");
  await run.waitFor(1);
  await folder.write("a.csv", "50\n2,3", true);
  await folder.rest("a.csv");
  await run.waitFor(3);
  await folder.write("a.csv", "\n3,4\n", true);
  await run.waitFor(4);
  assert.deepEqual(stock(run), ["2", "250", "3", "4"]);
  assert.match(folder.status.warnings.join(), /a last line was continued after it was read/);
  assert(
    run.records.every(({ sequence }, i) => i === 0 || sequence > run.records[i - 1]!.sequence),
  );
});

for (const encoding of ["utf8", "utf16le"] as const) {
  test(`a last line in ${encoding} that is continued during its push is not cut`, async (folder) => {
    await folder.write("a.csv", Buffer.from("\ufeffid,stock\n1,2", encoding));
    await folder.rest("a.csv");
    let appended: Promise<void> | undefined;
    const append = () => appended ??= folder.write("a.csv", Buffer.from("50\n", encoding), true);
    const run = await folder.start("a.csv", {}, undefined, append);
    await run.waitFor(2);
    assert.deepEqual(stock(run), ["2", "250"]);
  });
}

test("a gzip file that is still being copied is read whole", async (folder) => {
  const numbers = Array.from({ length: 3_000 }, (_, i) => String(i * 7_919));
  const packed = gzipSync(`${numbers.join("\n")}\n`);
  await folder.write("a.gz", packed.subarray(0, packed.length / 2));
  const run = await folder.start("a.gz");
  await folder.rest("a.gz");
  assert.match((await until("a wait", () => folder.status.wait)).reason, /not a complete gzip/);
  await folder.write("a.gz", packed.subarray(packed.length / 2), true);
  assert.deepEqual(await run.waitFor(numbers.length), numbers);
  assert.equal(folder.status.wait, undefined);
});

test("a file that is removed and delivered again is read again", async (folder) => {
  await folder.write("a.csv", "stock\n1\n");
  const run = await folder.start("*.csv");
  await run.waitFor(1);
  await folder.write("new", "stock\n2\n");
  await retryWhileBusy(systemTimers, () => Deno.rename(folder.at("new"), folder.at("a.csv")));
  await run.waitFor(2);
  assert.deepEqual(stock(run), ["1", "2"]);
  assert.match(folder.status.warnings.join(), READ_AGAIN);
});

test("a file that is gone leaves the partitions, and is read when it is back", async (folder) => {
  await folder.write("a.csv", "stock\n1\n");
  const context = testContext({ folder: folder.path, mode: ON_NODE });
  const source = openSource(FILE_SOURCE, folder.at("*.csv"), context);
  const list = () => source.partitions(new AbortController().signal);
  const run = new SourceRun(source, { partition: (await list())[0]! });
  folder.runs.push(run);
  await run.waitFor(1);
  await Deno.remove(folder.at("a.csv"));
  await until("no partition", async () => (await list()).length === 0 || undefined);
  await folder.write("a.csv", "stock\n2\n");
  await run.waitFor(2);
  assert.deepEqual(stock(run), ["1", "2"]);
});

const COPIES: Readonly<Record<string, (text: string) => string | Uint8Array>> = {
  "a.log.1": (text) => text,
  "a.log.1.gz": (text) => gzipSync(text),
  "a.log.1.zst": (text) => zstdCompressSync(text),
};

for (const isStopped of [false, true]) {
  const when = isStopped ? "during a stop" : "while it is followed";

  test(`a file that is overwritten ${when} is read again, wherever it differs`, async (folder) => {
    const rows = Array.from({ length: 600 }, (_, i) => `row ${1_000 + i}`);
    await folder.write("a", `${rows.join("\n")}\n`);
    let run = await folder.start("a", FOLLOW);
    await run.waitFor(rows.length);
    for (const next of [rows.with(300, "row 9999"), [...rows.with(200, "row 8888"), "more"]]) {
      if (isStopped) await run.stop();
      // In place, so that the file is never shorter.
      await Deno.writeTextFile(folder.at("next"), `${next.join("\n")}\n`);
      using file = await Deno.open(folder.at("a"), { write: true });
      await file.write(await Deno.readFile(folder.at("next")));
      if (isStopped) run = await folder.start("a", FOLLOW, run.resumeAfter(-1));
      const last = () => run.payloads.slice(-next.length).join();
      await until("the new rows", () => last() === next.join() || undefined);
      assert.match(folder.status.warnings.at(-1) ?? "", READ_AGAIN);
    }
  });

  for (const [copy, pack] of Object.entries(COPIES)) {
    test(`a line in the copy ${copy} of a file that is truncated ${when} is read`, async (folder) => {
      await folder.write("a.log", "1\n");
      const rotate = async () => {
        await folder.write(copy, pack("1\n2\n"));
        await folder.write("a.log", "3\n");
      };
      const first = await folder.start("a.log", FOLLOW);
      await first.waitFor(1);
      if (isStopped) await first.stop();
      await rotate();
      const run = isStopped ? await folder.start("a.log", FOLLOW, first.resumeAfter(-1)) : first;
      assert.deepEqual((await run.waitFor(isStopped ? 2 : 3)).slice(-2), ["2", "3"]);
      assert.deepEqual(folder.status.warnings, []);
    });
  }
}

test("a log that grows while it is resumed is not read again", async (folder) => {
  await folder.write("a.log", "0\n");
  const first = await folder.start("a.log", FOLLOW);
  await first.waitFor(1);
  await first.stop();
  const added: string[] = [];
  folder.onClock = () => {
    if (added.length === 5) return;
    added.push(String(added.length + 1));
    Deno.writeTextFileSync(folder.at("a.log"), `${added.length}\n`, { append: true });
  };
  const second = await folder.start("a.log", FOLLOW, first.resumeAfter(-1));
  assert.deepEqual([await second.waitFor(5), folder.status.warnings], [added, []]);
});

test("a log that starts again with the same first line loses nothing", async (folder) => {
  await folder.write("a.log", "# v1\n");
  const run = await folder.start("a.log", FOLLOW);
  await run.waitFor(1);
  await folder.write("a.log", "old 1\nold 2\n", true);
  await run.waitFor(3);
  await folder.write("a.log", "# v1\nnew 1\nnew 2\nnew 3\n");
  assert.deepEqual((await run.waitFor(7)).slice(3), ["# v1", "new 1", "new 2", "new 3"]);
});

test("a link is followed to its new target, within the allowed folders", async (folder) => {
  await needs("symlinks");
  const pointAt = async (target: string) => {
    await Deno.symlink(target, folder.at("link"), { type: "file" });
    await Deno.rename(folder.at("link"), folder.at("current"));
  };
  for (const day of ["1", "2"]) await folder.write(`day${day}`, `${day}\n`);
  await Deno.mkdir(folder.at("data"));
  await folder.write("data/secret", "3\n");
  await pointAt("day1");
  const run = await folder.start("current", FOLLOW);
  await run.waitFor(1);
  await pointAt("day2");
  assert.deepEqual(await folder.hurryTo(run, 2), ["1", "2"]);
  await pointAt("data/secret");
  assert.match(
    (await until("a wait", () => folder.status.wait)).reason,
    /is in the data directory/,
  );
  assert.deepEqual(run.payloads, ["1", "2"]);
});

test("the log of another program is not taken for a rotated file", async (folder) => {
  await folder.write("worker.jsonl", "1\n");
  await folder.rest("worker.jsonl");
  const run = await folder.start("worker.jsonl", FOLLOW);
  await run.waitFor(1);
  await Deno.rename(folder.at("worker.jsonl"), folder.at("worker.jsonl.1"));
  await folder.write("worker-2.jsonl", "other\n");
  await folder.write("worker.jsonl", "2\n");
  assert.deepEqual(await folder.hurryTo(run, 2), ["1", "2"]);
});

test("late lines of a rotated file do not hold up the new one, and arrive also after a restart", async (folder) => {
  await folder.write("a.log", "1\n");
  const run = await folder.start("a.log", FOLLOW);
  await run.waitFor(1);
  await Deno.rename(folder.at("a.log"), folder.at("a.log.1"));
  await folder.write("a.log", "new\n");
  await run.waitFor(2);
  folder.skip(3_600_000);
  await folder.write("a.log.1", "late\n", true);
  assert.deepEqual(await run.waitFor(3), ["1", "new", "late"]);
  await run.stop();
  await folder.write("a.log.1", "later\n", true);
  await folder.write("a.log", "next\n", true);
  const second = await folder.start("a.log", FOLLOW, run.resumeAfter(-1));
  assert.deepEqual([await second.waitFor(2), folder.status.warnings], [["later", "next"], []]);
});

for (const isFinished of [true, false]) {
  const state = isFinished ? "was compressed" : "is being compressed";
  test(`a rotated file that ${state} while it was waited for is not read twice`, async (folder) => {
    await folder.write("a.log", "1\n");
    const run = await folder.start("a.log", FOLLOW);
    await run.waitFor(1);
    await Deno.rename(folder.at("a.log"), folder.at("a.log.1"));
    await folder.write("a.log.1", "2\n", true);
    await folder.rest("a.log.1");
    await run.waitFor(2);
    // Not every program gives it the time of the original.
    await folder.write("a.log.1.gz", gzipSync("1\n2\n"));
    if (isFinished) await Deno.remove(folder.at("a.log.1"));
    await folder.write("a.log", "3\n");
    assert.deepEqual([await folder.hurryTo(run, 3), folder.status.warnings], [["1", "2", "3"], []]);
  });
}

test("the next run of a job reads the late lines of a rotated file", async (folder) => {
  await folder.write("a.log", "1\n");
  const first = await folder.start("a.log", FOLLOW);
  await first.waitFor(1);
  await first.stop();
  await folder.write("a.log", "2\n", true);
  await Deno.rename(folder.at("a.log"), folder.at("a.log.1"));
  await folder.write("a.log", "4\n");
  const job = new SourceRun(folder.open("a.log", FOLLOW, true), { from: first.resumeAfter(-1) });
  folder.runs.push(job);
  await job.finished;
  await folder.write("a.log.1", "3\n", true);
  const next = new SourceRun(folder.open("a.log", FOLLOW, true), { from: job.resumeAfter(-1) });
  folder.runs.push(next);
  await next.finished;
  assert.deepEqual([job.payloads, next.payloads, folder.status.warnings], [["2", "4"], ["3"], []]);
});

test("a followed file that is moved away and back is resumed", async (folder) => {
  await needs("creation-times");
  await folder.write("a.log", "1\n");
  const source = folder.open("*.log", FOLLOW);
  const list = () => source.partitions(new AbortController().signal);
  const run = new SourceRun(source, { partition: (await list())[0]! });
  folder.runs.push(run);
  await run.waitFor(1);
  await Deno.rename(folder.at("a.log"), folder.at("away"));
  await until("no partition", async () => {
    folder.skip(600_000);
    // A change of the folder makes the source look at its clock.
    await Deno.remove(await Deno.makeTempFile({ dir: folder.path }));
    return (await list()).length === 0 || undefined;
  });
  await folder.write("away", "2\n", true);
  await Deno.rename(folder.at("away"), folder.at("a.log"));
  assert.deepEqual([await run.waitFor(2), folder.status.warnings], [["1", "2"], []]);
});

test("a followed file that an editor saves is read again, with a warning", async (folder) => {
  await needs("posix-files");
  await folder.write("a.log", "1\n");
  const run = await folder.start("a.log", FOLLOW);
  await run.waitFor(1);
  await folder.write("saved", "1\n2\n");
  await Deno.rename(folder.at("saved"), folder.at("a.log"));
  assert.deepEqual(await run.waitFor(3), ["1", "1", "2"]);
  assert.match(folder.status.warnings.join(), READ_AGAIN);
});

test("a rotated file that is gone, and a line without an end, are warnings", async (folder) => {
  await needs("creation-times");
  await folder.write("a.log", "1\n");
  const first = await folder.start("a.log", FOLLOW);
  await first.waitFor(1);
  await first.stop();
  await folder.write("a.log", "3\n");
  await (await folder.start("a.log", FOLLOW, first.resumeAfter(-1))).waitFor(1);
  assert.match(await folder.warning(), /a.log was replaced .* after line 1 is missing$/);
  await folder.write("b.csv", 'id,note\n1,a\n2,"two\nlines\n');
  await folder.rest("b.csv");
  await (await folder.start("b.csv", { follow: true })).waitFor(1);
  const waiting = await until("a second warning", () => folder.status.warnings[2]);
  assert.match(waiting, /b.csv:3: waiting for the closing quote of a value$/);
});

test("a file that is missing at the start is resumed when it is back", async (folder) => {
  await Deno.mkdir(folder.at("volume"));
  await folder.write("volume/a.log", "1\n");
  const first = await folder.start("volume/a.log", FOLLOW);
  await first.waitFor(1);
  await first.stop();
  await folder.write("volume/a.log", "2\n", true);
  await Deno.rename(folder.at("volume"), folder.at("unmounted"));
  const second = await folder.start("volume/a.log", FOLLOW, first.resumeAfter(-1));
  assert.match((await until("a wait", () => folder.status.wait)).reason, /does not exist/);
  await Deno.rename(folder.at("unmounted"), folder.at("volume"));
  assert.deepEqual([await second.waitFor(1), folder.status.warnings], [["2"], []]);
});

test("new options read a file with dead letters again, and no other", async (folder) => {
  await folder.write("a.csv", Buffer.from("stock\nZoë\n", "latin1"));
  const first = await folder.start("a.csv");
  await first.waitFor(1);
  const second = await folder.start("a.csv", { encoding: "latin1" }, first.resumeAfter(-1));
  await second.waitFor(1);
  await folder.write("a.csv", "Bo\n", true);
  const third = await folder.start("a.csv", { encoding: "latin2" }, second.resumeAfter(0));
  await third.waitFor(1);
  assert.deepEqual([stock(second)[0], stock(third)], ["Zoë", ["Bo"]]);
  assert.match(
    folder.status.warnings.join(),
    /read from its start, since the options of the source/,
  );
});

test("a position of 0.2.0 is resumed, with the same numbers", async (folder) => {
  const head = "id,stock\n1,100\n";
  await folder.write("a.csv", `${head}2,200\n`);
  const { ino } = await Deno.stat(folder.at("a.csv"));
  const position = JSON.stringify([ino, head.length, hash("sha256", head).slice(0, 16), "5000"]);
  const from = { sequence: 5_000n + BigInt(head.length), position: Buffer.from(position) };
  const run = await folder.start("a.csv", {}, from);
  await run.waitFor(1);
  const [{ sequence, metadata } = from as never] = run.records;
  assert.deepEqual([stock(run), sequence, metadata?.get("line")], [
    ["200"],
    from.sequence + 6n,
    "3",
  ]);
});

test("a source does not read what a sink of its pipeline writes", async (folder) => {
  await withSink(
    FILE_SINK,
    folder.at("a.jsonl"),
    testContext({ folder: folder.path }),
    async (sink) => {
      await call(sink, [record({ n: 1 })]);
      const run = await folder.start("*.jsonl");
      const { reason } = await until("a wait", () => folder.status.wait);
      assert.match(reason, /a.jsonl is written by a sink of the same pipeline/);
      assert.deepEqual(run.payloads, []);
    },
  );
});

test("a file that has lost its undelivered end is a warning", async (folder) => {
  await folder.write("a.jsonl", "1\n2\n3\n4\n5\n6\n");
  const first = await folder.start("a.jsonl");
  await first.waitFor(6);
  await first.stop();
  await folder.write("a.jsonl", "1\n2\n3\n");
  const second = await folder.start("a.jsonl", {}, first.resumeAfter(1));
  assert.deepEqual(await second.waitFor(1), ["3"]);
  assert.match(folder.status.warnings.join(), /shrunk from 12 to 6 bytes .* after line 2 may be/);
});
