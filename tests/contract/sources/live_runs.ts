// Runs sources under active writers, with orderly events only. Each sink must get every record once.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { range, request, retryCli } from "../../cluster/webhooks.ts";
import { type ClusterNode, withCluster } from "../../support/cluster.ts";
import { once, read } from "../../support/jobs.ts";
import { retry, until } from "../../support/until.ts";
import type { LiveInput, LiveInputs } from "./live_inputs.ts";
import { WRITE_INTERVAL_MS, Writer } from "./live_writer.ts";

/** Records that each input gets while its source does not run. */
const GAP_RECORDS = 5;

/** A pipeline from each input to a file of its own. */
class LiveRun implements AsyncDisposable {
  readonly #writers: ReadonlyMap<string, Writer>;

  constructor(private readonly folder: string, private readonly inputs: LiveInputs) {
    this.#writers = new Map(
      Object.entries(inputs).map(([name, it]) => [name, new Writer(it, this.#sinkOf(name))]),
    );
  }

  /** Writes `live.yaml`. `more` are further sources, by name. */
  async writeManifest(more: Readonly<Record<string, object>>): Promise<string> {
    const own = Object.entries(this.inputs).map(([name, { source }]) => [name, source] as const);
    const documents = [...own, ...Object.entries(more)].map(([name, source]) =>
      JSON.stringify({
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name },
        spec: { source, sink: { file: this.#sinkOf(name) } },
      })
    );
    const path = join(this.folder, "live.yaml");
    await Deno.writeTextFile(path, documents.join("\n---\n"));
    return path;
  }

  async readIds(name: string): Promise<number[]> {
    const lines = (await read("", this.#sinkOf(name))).split("\n").slice(0, -1);
    return lines.map((line) => Number(JSON.parse(line).id));
  }

  /** Waits until these inputs have more records. */
  async waitForWrites(names: readonly string[] = Object.keys(this.inputs)): Promise<void> {
    await Promise.all(names.map((name) => {
      const writer = this.#writers.get(name) as Writer;
      const id = writer.lastId + GAP_RECORDS;
      return until(`the writer of ${name}`, () => writer.lastId >= id || undefined);
    }));
  }

  /** Waits until each sink has the record that was last written. */
  async waitForDelivery(): Promise<void> {
    for (const [name, id] of [...this.#writers].map(([name, it]) => [name, it.lastId] as const)) {
      let ids: number[] = [];
      await until(`${name} delivers ${id}`, async () => {
        ids = (await this.readIds(name)).filter((it) => it <= id);
        return ids.includes(id) || undefined;
      }, { everyMs: 100, progress: () => ids.length, state: () => compare(ids, id) });
    }
  }

  async stopWriters(): Promise<void> {
    await Promise.all(this.#writers.values().map((it) => it.stop()));
  }

  /** Waits until no sink lacks a record. */
  async waitForAll(): Promise<void> {
    for (const [name, { lastId }] of this.#writers) {
      let problem = "";
      await until(`${name} delivers all records`, async () => {
        const ids = await this.readIds(name);
        problem = compare(ids, lastId);
        return new Set(ids).size >= lastId || undefined;
      }, { everyMs: 100, state: () => problem });
    }
  }

  /** `counts`: the records of further sources, by name. */
  async assertEachOnce(counts: Readonly<Record<string, number>>): Promise<void> {
    const written = [...this.#writers].map(([name, it]) => [name, it.lastId] as const);
    const problems: string[] = [];
    for (const [name, count] of [...written, ...Object.entries(counts)]) {
      const problem = compare(await this.readIds(name), count);
      if (problem !== "") problems.push(`${name}: ${problem}`);
    }
    assert.deepEqual(problems, []);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stopWriters();
  }

  #sinkOf(name: string): string {
    return join(this.folder, `out-${name}.jsonl`);
  }
}

/** Says how `ids` differ from 1 to `count` as a multiset; empty if they do not. */
function compare(ids: readonly number[], count: number): string {
  const distinct = new Set(ids);
  const missing = range(1, count).filter((id) => !distinct.has(id));
  if (missing.length === 0 && ids.length === count) return "";
  const seen = new Set<number>();
  const repeated = ids.filter((id) => seen.has(id) || !seen.add(id));
  return `${ids.length} records for ${count}; ${repeated.length} repeats: [${
    repeated.slice(0, 10)
  }]; ` +
    `missing: [${missing.slice(0, 10)}]`;
}

/** Restarts a node, and disables and enables its pipelines. It adds `generate` and `http` to the inputs. */
export async function checkOnNode(
  folder: string,
  inputs: LiveInputs,
  roundCount: number,
): Promise<void> {
  await withCluster({ size: 1, env: { CONVEYOR_STEPS__PATHS: folder } }, async (cluster) => {
    const node = cluster.node(1);
    const http: LiveInput = { source: { http: {} }, add: (id) => postUntilAccepted(node, id) };
    await using run = new LiveRun(folder, { ...inputs, http });
    const generate = { generate: { rate: 1_000 / WRITE_INTERVAL_MS } };
    await retryCli(node, "apply", "-f", await run.writeManifest({ generate }));
    const names = [...Object.keys(inputs), "http", "generate"];
    const pauses = [
      { begin: () => node.stop(), end: () => node.restart() },
      { begin: () => setEnabled(node, names, false), end: () => setEnabled(node, names, true) },
    ];
    // A stop during the first read of a source of changes is a listed exception.
    await run.waitForWrites();
    await run.waitForDelivery();
    for (let round = 0; round < roundCount; round++) {
      for (const { begin, end } of pauses) {
        await run.waitForWrites();
        await run.waitForDelivery();
        await begin();
        await run.waitForWrites(Object.keys(inputs));
        await end();
      }
    }
    await run.waitForWrites();
    await run.waitForDelivery();
    await run.stopWriters();
    await run.waitForAll();
    await node.stop();
    await run.assertEachOnce({ generate: Math.max(1, ...await run.readIds("generate")) });
  });
}

/** Runs `once --data-dir` while the writers write, and a last time after them. It adds `generate`. */
export async function checkInJobs(
  folder: string,
  inputs: LiveInputs,
  runCount: number,
): Promise<void> {
  await using run = new LiveRun(folder, inputs);
  let count = 0;
  for (let i = 0; i <= runCount; i++) {
    await run.waitForWrites();
    if (i === runCount) await run.stopWriters();
    count += GAP_RECORDS;
    await run.writeManifest({ generate: { generate: { count, rate: 1_000 } } });
    const { code, err } = await once(folder, ["--data-dir", "state"], "live");
    assert.equal(code, 0, err);
  }
  await run.assertEachOnce({ generate: count });
}

function postUntilAccepted(node: ClusterNode, id: number): Promise<void> {
  const headers = { "idempotency-key": `key ${id}` };
  const init = { method: "POST", headers, body: JSON.stringify({ id }) };
  return retry(`post ${id}`, async () => {
    const { status, text } = await request(node, "/push/http", init);
    assert.equal(status, 200, text);
  });
}

async function setEnabled(
  node: ClusterNode,
  names: readonly string[],
  isEnabled: boolean,
): Promise<void> {
  const init = { method: "POST", headers: { "content-type": "application/json" }, body: "{}" };
  for (const name of names) {
    await retry(`${name} is switched`, async () => {
      const path = `/api/pipelines/${name}/${isEnabled ? "enable" : "disable"}`;
      const { status, text } = await request(node, path, init);
      assert.equal(status, 200, text);
    });
  }
}
