import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { LOG_TIME } from "../../../tests/support/container_logs.ts";
import { until } from "../../../tests/support/until.ts";
import { systemTimers } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { StandardInput } from "../../formats/files/standard_input.ts";
import { SourceRun, testContext } from "../../steps/fixtures_test.ts";
import { ON_NODE, type ResumePoint } from "../../steps/step.ts";
import { readFiles } from "./fixtures_test.ts";
import { type Runs, testRuns } from "./follow/fixtures_test.ts";
import { readStandardInput } from "./load/read_standard_input.ts";
import { FILE_SOURCE } from "./source.ts";

const HEAD = "java.io.IOException: é";
const FRAME = "\tat A.f(A.java:1)";
const TRACE = `${HEAD}\n${FRAME}`;
const NEVER = { timeout: "60s" };
const SOON = { timeout: "50ms" };

const cri = (text: string, stream = "stderr", time = LOG_TIME) =>
  text.split("\n").map((it) => `${time} ${stream} F ${it}\n`).join("");
const WRITERS = { text: (text: string) => `${text}\n`, container: cri };
const textsOf = (payloads: readonly string[]) =>
  payloads.map((it) => JSON.parse(it)).map(({ line, message }) => line ?? message);

function follow(runs: Runs, options: object, from?: ResumePoint): SourceRun {
  const context = testContext({ folder: runs.folder, mode: ON_NODE });
  const given = { path: runs.at("a.log"), follow: true, ...options };
  return new SourceRun(openSource(FILE_SOURCE, given, context), { from });
}

async function take(run: SourceRun, count: number): Promise<string[]> {
  await run.waitFor(count);
  return textsOf(await run.stop());
}

for (const [format, write] of Object.entries(WRITERS)) {
  testRuns(
    `${format}: a trace is joined over a restart, and has the number of its first line`,
    async (runs) => {
      runs.append({ "a.log": write(`first\n${TRACE}`) });
      const first = follow(runs, { format, multiline: NEVER });
      assert.deepEqual(await take(first, 1), ["first"]);
      runs.append({ "a.log": write(`${FRAME}\nlast`) });
      const second = follow(runs, { format, multiline: SOON }, first.resumeAfter(-1));
      assert.deepEqual(await take(second, 2), [`${TRACE}\n${FRAME}`, "last"]);
      assert.deepEqual(second.records.map((it) => it.metadata?.get("line")), ["2", "5"]);
    },
  );

  testRuns(`${format}: removing multiline loses no waiting line`, async (runs) => {
    runs.append({ "a.log": write(`first\n${TRACE}`) });
    const first = follow(runs, { format, multiline: NEVER });
    await take(first, 1);
    assert.deepEqual(await take(follow(runs, { format }, first.resumeAfter(-1)), 2), [HEAD, FRAME]);
  });

  testRuns(
    `${format}: a job delivers its last record, but none that since: latest skips`,
    async (runs) => {
      const options = { format, multiline: SOON, since: "latest" };
      runs.append({ "a.log": write("old") });
      assert.deepEqual(await runs.read("a.log", options), []);
      runs.append({ "a.log": write(TRACE) });
      assert.deepEqual(textsOf(await runs.read("a.log", options)), [TRACE]);
      assert.deepEqual([await runs.read("a.log", options), runs.reports], [[], []]);
    },
  );

  testRuns(`${format}: a record that keeps growing arrives in parts`, async (runs) => {
    runs.append({ "a.log": "" });
    const run = follow(runs, { format, multiline: { start: "^never", timeout: "50ms" } });
    let count = 0;
    await until("a record", () => {
      runs.append({ "a.log": write(`${count++}`, "stdout", new Date().toISOString()) });
      return run.records[0];
    }, { everyMs: 5 });
    const lines = () => textsOf(run.payloads).join("\n").split("\n").map(Number);
    await until("all lines", () => lines().length >= count || undefined);
    await run.stop();
    assert.deepEqual(lines(), Array.from({ length: count }, (_, i) => i));
  });

  testRuns(`${format}: a record above maxBytes is split with a warning`, async (runs) => {
    runs.append({ "a.log": write(`${TRACE}\n${FRAME}`) });
    const payloads = await runs.read("a.log", { format, multiline: { ...SOON, maxBytes: 50 } });
    assert.deepEqual(textsOf(payloads), [TRACE, FRAME]);
    assert.match(runs.reports.join(), /a\.log: joined lines exceed 50 bytes/);
  });
}

testRuns(
  "a trace on stderr does not wait for a busy stdout, and has the time of its entry",
  async (runs) => {
    const later = "2026-12-31T18:02:00Z";
    runs.append({
      "a.log": cri(HEAD) + cri("a", "stdout") + cri(FRAME) + cri("b", "stdout", later),
    });
    const run = follow(runs, { format: "container", multiline: NEVER });
    assert.deepEqual(await take(run, 2), ["a", TRACE]);
    assert.deepEqual(run.records.map((it) => it.eventTimeMs), Array(2).fill(Date.parse(LOG_TIME)));
  },
);

Deno.test("loaded files are joined in any encoding, also without a last line break", async () => {
  const text = `first\n\n${TRACE}\n\n${TRACE}`;
  const files = {
    "a.log": text.replaceAll("\n", "\r\n"),
    "b.log.gz": gzipSync(text),
    "c.log": Buffer.from(`\ufeff${text}`, "utf16le"),
  };
  for (const detectTypes of [true, false]) {
    const { rows, error } = await readFiles(files, {
      format: "text",
      multiline: "traces",
      detectTypes,
    });
    assert.deepEqual([textsOf(rows), error], [Array(3).fill(["first", TRACE, TRACE]).flat(), ""]);
  }
});

Deno.test("the last record of standard input arrives while the input is open", async () => {
  const chunks = [Buffer.from(`${TRACE}\n`)];
  const arrived = Promise.withResolvers<null>();
  const read = (bytes: Uint8Array) => Promise.resolve(chunks.pop()?.copy(bytes) ?? arrived.promise);
  const multiline = { timeoutMs: 10, maxBytes: 1_000 };
  const options = { name: "", format: "raw", skipRows: 0, multiline } as const;
  const payloads: string[] = [];
  const input = new StandardInput({ read }, systemTimers);
  await readStandardInput(input, options, testContext(), undefined, (records) => {
    for (const { payload } of records) payloads.push(`${Buffer.from(payload)}`);
    return Promise.resolve(arrived.resolve(null));
  });
  assert.deepEqual(payloads, [TRACE]);
});
