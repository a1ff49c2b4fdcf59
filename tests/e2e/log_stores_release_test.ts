// The recipes of docs/log-stores.md on real servers. What each server holds is the judge.

import assert from "node:assert/strict";
import { jobFolder, once, start, writeManifest } from "../support/jobs.ts";
import { recipe, startClickHouse, startOpenSearch } from "../support/log_stores.ts";
import { until } from "../support/until.ts";

const IDS = Array.from({ length: 1_000 }, (_, i) => i + 1);
const GOOD = IDS.filter((id) => id % 10 !== 0);
/** Looks like the next action of a bulk request. */
const NOTE = '"}\n{"delete":{"_id":"1"}}\n';
const INPUT = IDS.map((id) => `${JSON.stringify({ id, n: id % 10 ? id : "x", note: NOTE })}\n`)
  .join("");

function writeJob(folder: string, sink: object): Promise<void> {
  const spec = `source: { file: in.jsonl }, sink: { http: ${JSON.stringify(sink)} }`;
  return writeManifest(folder, spec);
}

async function send(url: string, method: string, body?: unknown): Promise<string> {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  const headers = { "content-type": "application/json" };
  const response = await fetch(url, { method, headers, body: text ?? null });
  const answer = await response.text();
  assert.ok(response.ok, answer);
  return answer;
}

Deno.test("OpenSearch has each good document once", async (t) => {
  await using home = await jobFolder();
  await using server = await startOpenSearch(home.path);
  await using folder = await jobFolder({ "in.jsonl": INPUT });
  const index = `${server.origin}/logs`;
  const options = recipe("Elasticsearch", server.origin);
  const create = async (settings: object): Promise<void> => {
    await send(`${index}?ignore_unavailable=true`, "DELETE");
    await send(index, "PUT", { settings, mappings: { properties: { n: { type: "long" } } } });
  };
  const stored = async (): Promise<number[]> => {
    await send(`${index}/_refresh`, "POST");
    const { hits } = JSON.parse(await send(`${index}/_search?size=5000&sort=id`, "GET"));
    const documents = hits.hits.map((it: { _source: unknown }) => it._source);
    for (const { note } of documents) assert.equal(note, NOTE);
    return documents.map(({ id }: { id: number }) => id);
  };

  await t.step("mapping errors are dead letters", async () => {
    await create({});
    await writeJob(folder.path, options);
    const { out, err } = await once(folder.path);
    assert.match(out + err, /900 delivered.* 100 dead/);
    assert.match(out + err, /mapper_parsing_exception: failed to parse field \[n\]/);
    assert.deepEqual(await stored(), GOOD);
  });

  await t.step("without rules, the records are dead letters", async () => {
    await create({});
    await writeJob(folder.path, { ...options, response: undefined });
    const { code, err } = await once(folder.path);
    assert.match(err, /outcome unknown, .*"errors":true/);
    assert.equal(code, 3);
  });

  for (const block of ["write", "read_only_allow_delete"]) {
    await t.step(`the block ${block} loses nothing`, async () => {
      await create({});
      await send(`${index}/_settings`, "PUT", { [`index.blocks.${block}`]: true });
      await writeJob(folder.path, options);
      const requestCount = async (): Promise<number> => {
        const { nodes } = JSON.parse(await send(`${server.origin}/_nodes/usage`, "GET"));
        const [usage] = Object.values(nodes) as { rest_actions: { bulk_action?: number } }[];
        return usage?.rest_actions.bulk_action ?? 0;
      };
      const before = await requestCount();
      const job = start(folder.path, []);
      await job.close();
      await until("it has retried", async () => await requestCount() > before + 5 || undefined);
      await send(`${index}/_settings`, "PUT", { [`index.blocks.${block}`]: null });
      const { out, err } = await job.ended;
      assert.match(out + err, /900 delivered.* 100 dead/);
      assert.deepEqual(await stored(), GOOD);
    });
  }
});

Deno.test("ClickHouse has each good row once", async (t) => {
  await using home = await jobFolder();
  await using server = await startClickHouse(home.path);
  const query = (text: string): Promise<string> => send(server.origin, "POST", text);
  const options = recipe("ClickHouse", server.origin);
  const load = async (input: string, sink: object): Promise<string> => {
    await using folder = await jobFolder({ "in.jsonl": input });
    await query("DROP TABLE IF EXISTS logs");
    await query(
      "CREATE TABLE logs (id UInt32, n UInt32, note String) ENGINE MergeTree ORDER BY id",
    );
    await writeJob(folder.path, sink);
    const { out, err } = await once(folder.path);
    return out + err;
  };
  const stored = async (): Promise<number[]> =>
    (await query("SELECT id FROM logs ORDER BY id")).trim().split("\n").map(Number);

  await t.step("rows that it cannot parse are dead letters", async () => {
    assert.match(await load(INPUT, options), /900 delivered.* 100 dead/);
    assert.deepEqual(await stored(), GOOD);
  });

  await t.step("without rules, good rows do not wait behind its 500", async () => {
    const rows = IDS.slice(0, 37).map((id) => `{"id":${id},"n":${id > 12 ? id : '"x"'}}\n`);
    const printed = await load(rows.join(""), { ...options, response: undefined });
    assert.match(printed, /25 delivered.* 12 dead/);
    assert.deepEqual(await stored(), IDS.slice(12, 37));
  });
});
