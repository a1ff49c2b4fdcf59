// The scheduled jobs of a node, with their history, state and dead letters, and the keys of its `dedupe`.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import { TestNode } from "../support/nodes.ts";
import { pushRecords } from "../support/push_source.ts";
import { until } from "../support/until.ts";
import { applyTo, includes, runOn } from "./release.ts";
import { openFolder } from "./released_jobs.ts";
import { listProblems } from "./released_problems.ts";

/** In the folder of a release. Those before 0.9.0 have none. */
export const SCHEDULES_ARCHIVE = "schedules.tar.gz";

/** In the archive. */
const BACKUP = "cluster.backup";
const RUNS = "runs.json";

const DEAD_LETTERS = 3;
const INCORRECT = 4;
const JOBS: Readonly<Record<string, object>> = {
  // This job writes a file, so its list of loads is only in the state of the node.
  files: {
    source: { file: { path: "in/*.csv" } },
    steps: [{ parse: { id: "number" } }],
    sink: { file: "days.jsonl" },
  },
  api: {
    source: { poll: { url: { env: "API_URL" } } },
    sink: { sqlite: { path: "lake.db", table: "items", key: "id", create: true } },
  },
  years: {
    schedule: { cron: "@yearly", timeZone: "Europe/Berlin" },
    retries: 0,
    source: {
      sqlite: { path: "shop.db", query: "select * from sales where day >= :start and day < :end" },
    },
    sink: {
      sqlite: { path: "lake.db", table: "sales", replaceWhere: "day >= :start and day < :end" },
    },
  },
};
const UNIQUE = {
  source: { id: "posts", service: "posts" },
  steps: [{ dedupe: { key: "id", within: "36500d" } }],
  sink: { file: "unique.jsonl" },
};

function serveItems(): Deno.HttpServer<Deno.NetAddr> {
  const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  return Deno.serve(options, () => Response.json([{ id: 1 }, { id: 2 }]));
}

function envOf({ addr }: Deno.HttpServer<Deno.NetAddr>): Record<string, string> {
  return { API_URL: `http://127.0.0.1:${addr.port}/items` };
}

async function readIds(program: Program, file: string): Promise<number[]> {
  const text = await Deno.readTextFile(join(program.cwd, file)).catch(() => "");
  return text.split("\n").slice(0, -1).map((line) => JSON.parse(line).id);
}

/** Pushes a record with this id, as the record with the number `sequence`. */
async function push(node: TestNode, sequence: number, id: number): Promise<void> {
  const payloadOf = (): string => JSON.stringify({ id });
  assert.ok(await pushRecords(node, "posts", 0, [sequence, sequence], payloadOf, () => {}));
}

function untilPassed(program: Program, id: number): Promise<number[]> {
  return until(`the record ${id} has passed`, async () => {
    const ids = await readIds(program, "unique.jsonl");
    return ids.includes(id) ? ids : undefined;
  });
}

export async function fillSchedules(program: Program): Promise<void> {
  const { path, shop, lake, addFile, expect } = openFolder(program);
  await Deno.mkdir(path("in"));
  await addFile("1.csv", "1,25.03.2026\nnone,26.03.2026\n");
  await shop(`create table sales (day date);
    insert into sales values ('2020-06-01'), ('2021-06-01')`);
  const manifests = Object.entries(JOBS).map(([name, spec]) =>
    JSON.stringify({ apiVersion: "conveyor.etl/v1", kind: "Job", metadata: { name }, spec })
  );
  await Deno.writeTextFile(path("jobs.yaml"), manifests.join("\n---\n"));

  await using api = serveItems();
  // The node reads most of its state from a snapshot.
  const env = { ...envOf(api), CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "10" };
  const node = await TestNode.start({ dataDir: "data", env, program });
  const server = `--server=${node.address}`;
  try {
    await runOn(node, program, "apply", "-f", "jobs.yaml");
    // A later version must not find a slot that is due.
    await runOn(node, program, "pause", "job", "years");
    await expect(DEAD_LETTERS, `run job files ${server}`);
    await expect(0, `run job api ${server}`);
    await expect(1, `run job years --from 2020-01-01 --to 2021-01-01 ${server}`);
    await lake("create table sales (day date)");
    await expect(0, `run job years --from 2021-01-01 --to 2022-01-01 ${server}`);
    await applyTo(node, program, { unique: UNIQUE });
    await push(node, 1, 1);
    await untilPassed(program, 1);
    await Deno.writeTextFile(path(RUNS), await runOn(node, program, "get", "runs", "-o", "json"));
    await runOn(node, program, "backup", "save", BACKUP);
  } finally {
    // A stop stores the last keys.
    await node.stop();
  }
}

export async function checkSchedules(
  program: Program,
  from: "directory" | "backup",
): Promise<void> {
  const { path, lake, addFile, expect } = openFolder(program);
  if (from === "backup") await expect(0, `restore ${BACKUP} --data-dir new`);
  await using api = serveItems();
  const dataDir = from === "backup" ? "new" : "data";
  const node = await TestNode.start({ dataDir, env: envOf(api), program });
  const server = `--server=${node.address}`;
  try {
    const runs = await runOn(node, program, "get", "runs", "-o", "json");
    assert.ok(includes(JSON.parse(runs), JSON.parse(await Deno.readTextFile(path(RUNS)))), runs);
    assert.match(
      await runOn(node, program, "apply", "-f", "jobs.yaml"),
      /^(job \w+ unchanged\n)+$/,
    );
    assert.match(await runOn(node, program, "get", "jobs"), /^years .*paused/im);
    const problems = await listProblems(node, program);
    for (const name of ["files dead_letters", "years job_periods_missing"]) {
      assert.ok(problems.includes(name), `${name}: ${problems}`);
    }
    assert.match(await runOn(node, program, "dead", "list", "files"), /"none" is not a number/);

    await addFile("2.csv", "2,27.03.2026\n");
    await expect(DEAD_LETTERS, `run job files ${server}`);
    assert.deepEqual(await readIds(program, "days.jsonl"), [1, 2]);
    await expect(0, `run job years --from 2020-01-01 --to 2021-01-01 ${server}`);
    assert.deepEqual(await lake("select day from sales order by 1"), ["2020-06-01", "2021-06-01"]);

    // Only the stored size of the table shows that it has shrunk.
    await lake("delete from items where id = 1");
    await expect(INCORRECT, `run job api ${server}`);

    // A backup has no keys of `dedupe`.
    if (from === "backup") return;
    await push(node, 2, 1);
    await push(node, 3, 2);
    assert.deepEqual(await untilPassed(program, 2), [1, 2]);
  } finally {
    await node.crash();
  }
}
