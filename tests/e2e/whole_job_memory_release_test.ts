// A job without a data directory keeps its state in memory, and that memory does not grow with the input.

import assert from "node:assert/strict";
import { readdir, writeFile } from "node:fs/promises";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { compressors } from "hyparquet-compressors";
import { jobFolder, read, spawn, writeManifest } from "../support/jobs.ts";
import { sleep, until } from "../support/until.ts";

const MIB = 2 ** 20;
const RECORD_BYTES = 32 * 1024;
/** 64 and 320 MiB of input. */
const SMALL_COUNT = 2_048;
const LARGE_COUNT = 10_240;
/** Half of what the larger input has more. Peaks differ by up to 80 MiB, with the times of collections. */
const MAX_GROWTH_BYTES = 128 * MIB;
const SOURCE = "source: { file: in.jsonl }";

/** A job that is watched while it runs. */
type Watched = {
  /** What it has printed to standard error so far. */
  readonly errors: () => string;
  readonly ended: Promise<{ readonly code: number; readonly peakBytes: number }>;
};

function startWatched(folder: string, args: readonly string[] = []): Watched {
  const child = spawn(folder, args);
  let errors = "";
  let peakBytes = 0;
  const readErrors = async (): Promise<void> => {
    for await (const text of child.stderr.pipeThrough(new TextDecoderStream())) errors += text;
  };
  // The kernel keeps the peak until the process ends.
  const readPeak = async (): Promise<void> => {
    for (;; await sleep(10)) {
      const status = await Deno.readTextFile(`/proc/${child.pid}/status`).catch(() => "");
      const kibibytes = /^VmHWM:\s*(\d+)/m.exec(status)?.[1];
      if (kibibytes === undefined) return;
      peakBytes = 1024 * Number(kibibytes);
    }
  };
  const output = child.stdout.pipeTo(new WritableStream());
  const ended = Promise.all([child.status, readErrors(), readPeak(), output, child.stdin.close()])
    .then(([{ code }]) => ({ code, peakBytes }));
  return { errors: () => errors, ended };
}

async function peakOf(job: Watched, expectedCode = 0): Promise<number> {
  const { code, peakBytes } = await job.ended;
  assert.equal(code, expectedCode, job.errors());
  return peakBytes;
}

function* generateLines(count: number): Generator<string> {
  for (let id = 0; id < count; id++) {
    yield `{"id":${id},"text":"${`${id} `.padEnd(RECORD_BYTES, "x")}"}\n`;
  }
}

/** Runs `measure` on a small and a large input, and compares the peaks that it returns. */
async function assertFlat(
  measure: (folder: string, count: number) => Promise<number>,
): Promise<void> {
  const peaks: number[] = [];
  for (const count of [SMALL_COUNT, LARGE_COUNT]) {
    await using folder = await jobFolder();
    await writeFile(join(folder.path, "in.jsonl"), generateLines(count));
    peaks.push(await measure(folder.path, count));
  }
  const [small = 0, large = Infinity] = peaks;
  const summary = `peaks: ${peaks.map((bytes) => Math.round(bytes / MIB)).join(" and ")} MiB`;
  console.log(summary);
  assert.ok(small > 0 && large - small < MAX_GROWTH_BYTES, summary);
}

function assertEachOnce(ids: readonly unknown[], count: number): void {
  const expected = Array.from({ length: count }, (_, id) => id);
  assert.deepEqual(ids.map(Number).sort((a, b) => a - b), expected);
}

async function readParquetIds(folder: string): Promise<unknown[]> {
  const names = await readdir(folder);
  assert.deepEqual(names.filter((name) => name.endsWith(".parquet")), ["out.parquet"]);
  const file = await asyncBufferFromFile(join(folder, "out.parquet"));
  return (await parquetReadObjects({ file, compressors, columns: ["id"] })).map(({ id }) => id);
}

/** Without `replace`, the sink holds all records until the job closes its file. */
const HOLDING_SINK = "file: { path: out.parquet, maxBytes: 1GB, every: day }";

Deno.test("memory is flat when a job replaces one Parquet file", () =>
  assertFlat(async (folder, count) => {
    await writeManifest(folder, `${SOURCE}, sink: { file: { path: out.parquet, replace: true } }`);
    const peakBytes = await peakOf(startWatched(folder));
    assertEachOnce(await readParquetIds(folder), count);
    return peakBytes;
  }));

Deno.test("memory is flat when one sink holds every record, and another one is locked at first", () =>
  assertFlat(async (folder, count) => {
    const sinks = `[{ ${HOLDING_SINK} }, { sqlite: { path: out.db, table: t } }]`;
    await writeManifest(folder, `${SOURCE}, sinks: ${sinks}`);
    using database = new DatabaseSync(join(folder, "out.db"));
    database.exec("create table t (id int, text text); begin exclusive");
    const job = startWatched(folder, ["--timeout", "10m"]);
    try {
      const isBlocked = () => job.errors().includes("is blocked") || undefined;
      await until("the job waits for the lock", isBlocked, { state: job.errors });
    } finally {
      database.exec("commit");
    }
    const peakBytes = await peakOf(job);
    assertEachOnce(database.prepare("select id from t").all().map(({ id }) => id), count);
    assertEachOnce(await readParquetIds(folder), count);
    return peakBytes;
  }));

Deno.test("memory is flat when all records are dead letters", () =>
  assertFlat(async (folder, count) => {
    const steps = "[{ set: { ratio: record.json.absent } }]";
    await writeManifest(folder, `${SOURCE}, steps: ${steps}, sink: { file: out.jsonl }`);
    const peakBytes = await peakOf(startWatched(folder, ["--rejects", "rejects.jsonl"]), 3);
    const lines = (await read(folder, "rejects.jsonl")).trimEnd().split("\n");
    assertEachOnce(lines.map((line) => JSON.parse(line).payload.id), count);
    return peakBytes;
  }));

Deno.test("memory is flat when a job reads the list in a JSON document", () =>
  assertFlat(async (folder, count) => {
    const items = generateLines(count).map((line, i) => (i === 0 ? '{"data":[' : ",") + line);
    await writeFile(join(folder, "in.json"), items);
    await writeFile(join(folder, "in.json"), "]}", { flag: "a" });
    const source = "source: { file: { path: in.json, items: data, detectTypes: true } }";
    await writeManifest(folder, `${source}, sink: { file: { path: out.parquet, replace: true } }`);
    const peakBytes = await peakOf(startWatched(folder));
    assertEachOnce(await readParquetIds(folder), count);
    return peakBytes;
  }));

Deno.test("memory is flat when a job writes a workbook", () =>
  assertFlat(async (folder) => {
    // The text of a record is one character too long for a cell.
    const shorten = 'steps: [{ set: { text: "record.json.text.substring(1)" } }]';
    const sink = "sink: { file: { path: out.xlsx, format: xlsx, replace: true } }";
    await writeManifest(folder, `${SOURCE}, ${shorten}, ${sink}`);
    return await peakOf(startWatched(folder));
  }));
