/** A process that is killed during a write keeps all acknowledged log entries. */
import assert from "node:assert/strict";
import { fromFileUrl, join } from "@std/path";
import { integerBetween, seededRng } from "../../lib/base/mod.ts";
import type { Report, Write } from "./appending_node.ts";
import { entry, recover } from "../support/storage/entries.ts";
import { openDir } from "../support/storage/data_dirs.ts";

const ROUNDS = 10;

/** Runs a writer, kills it after this number of reports, and returns all its reports. */
async function runAndKill(path: string, seed: number, reports: number): Promise<Report[]> {
  const script = fromFileUrl(new URL("appending_node.ts", import.meta.url));
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "--no-check", "--allow-all", "--unstable-kv", script, path, `${seed}`],
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  let text = "";
  let isKilled = false;
  for await (const piece of child.stdout.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (isKilled || text.split("\n").length <= reports) continue;
    isKilled = true;
    child.kill("SIGKILL");
  }
  const errors = await new Response(child.stderr).text();
  assert.equal((await child.status).signal, "SIGKILL", errors);
  const lines = text.split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Report);
}

/** The terms of acknowledged entries by index, and the interrupted write. */
type Expected = { terms: number[]; base: number; running: Write | undefined };

function follow(expected: Expected, reports: readonly Report[]): void {
  for (const report of reports) {
    if ("compact" in report) expected.base = report.compact.index;
    else if ("begin" in report) expected.running = report.begin;
    else {
      expected.running = undefined;
      const { from, last, term } = report.done;
      expected.terms.length = from;
      for (let index = from; index <= last; index++) expected.terms[index] = term;
    }
  }
}

/** Checks that the log has all acknowledged entries, and at most a part of the interrupted write. */
function checkTerms(found: readonly number[], { terms, running }: Expected): void {
  const acknowledged = running === undefined ? terms : terms.slice(0, running.from);
  for (let index = 1; index < acknowledged.length; index++) {
    if (found[index] === undefined) continue; // Compacted away.
    assert.equal(found[index], acknowledged[index], `entry ${index}`);
  }
  assert.ok(found.length >= acknowledged.length, "acknowledged entries are missing");
  for (let index = acknowledged.length; index < found.length; index++) {
    const isNew = running !== undefined && index <= running.last && found[index] === running.term;
    const isOld = terms[index] === found[index];
    assert.ok(isNew || isOld, `entry ${index} has term ${found[index]}, which was never written`);
  }
}

Deno.test("no acknowledged log entry is lost when the process is killed during a write", async () => {
  const path = await Deno.makeTempDir({ prefix: "conveyor-" });
  const rng = seededRng(7);
  const expected: Expected = { terms: [0], base: 0, running: undefined };
  let [acknowledged, interrupted] = [0, 0];
  try {
    for (let round = 0; round < ROUNDS; round++) {
      const reports = await runAndKill(join(path, "d"), round, integerBetween(rng, 5, 120));
      acknowledged += reports.filter((report) => "done" in report).length;
      follow(expected, reports);
      if (expected.running !== undefined) interrupted++;
      const dir = await openDir(join(path, "d"));
      const { base, entries } = await recover(dir.log);
      dir.close();
      assert.ok(base.index <= expected.base);
      const found: number[] = [];
      found.length = base.index + 1;
      for (const { index, term, data, kind } of entries) {
        found[index] = term;
        const size = data.length;
        assert.deepEqual({ index, term, data, kind }, entry(index, term, size), `entry ${index}`);
      }
      checkTerms(found, expected);
      expected.terms = found;
      expected.base = base.index;
      expected.running = undefined;
    }
    assert.ok(acknowledged > 10 * ROUNDS, `only ${acknowledged} writes were acknowledged`);
    assert.ok(interrupted > 0, "no write was interrupted");
  } finally {
    await Deno.remove(path, { recursive: true });
  }
});
