// The losses, open alerts, paused partitions and times of last records that a node of a release has stored.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { Program } from "../../scripts/program.ts";
import { TestNode } from "../support/nodes.ts";
import { pushRecords } from "../support/push_source.ts";
import { until } from "../support/until.ts";
import { openFolder } from "./released_jobs.ts";
import { applyTo, runOn } from "./release.ts";

/** In the folder of a release. Those before 0.8.0 have none. */
export const PROBLEMS_ARCHIVE = "problems.tar.gz";

/** In the archive. */
const BACKUP = "cluster.backup";
const LAST_RECORDS = "last_records.json";

/** Each has a source and a table of its own name. */
const PIPELINES: readonly string[] = ["lost", "dismissed", "paused"];
const LOSS = "lost target_lost_rows";
const PAUSE = "paused stage_halted";
const DEAD_LETTERS = "paused dead_letters";

type Listed = { readonly pipeline?: string; readonly pipeline_id?: string; readonly code: string };

function nameOf({ pipeline_id, pipeline = pipeline_id, code }: Listed): string {
  return `${pipeline} ${code}`;
}

/** Collects the problems that a node posts, by their state. */
class AlertReceiver implements AsyncDisposable {
  readonly posted: Record<"started" | "ended", string[]> = { started: [], ended: [] };
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    async (request) => {
      const problems: (Listed & { state: "started" | "ended" })[] = (await request.json()).problems;
      for (const problem of problems) this.posted[problem.state].push(nameOf(problem));
      return new Response();
    },
  );

  get env(): Record<string, string> {
    return {
      CONVEYOR_ALERTS__URL: `http://127.0.0.1:${this.#server.addr.port}/`,
      CONVEYOR_ALERTS__AFTER: "1s",
    };
  }

  async waitFor(state: "started" | "ended", name: string): Promise<void> {
    await until(`${name} has ${state}`, () => this.posted[state].includes(name) || undefined, {
      state: () => JSON.stringify(this.posted),
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.shutdown();
  }
}

/** Returns the pipeline and the code of each. */
export async function listProblems(node: TestNode, program: Program): Promise<string[]> {
  const { problems } = JSON.parse(await runOn(node, program, "get", "problems", "-o", "json"));
  return problems.map(nameOf).sort();
}

async function readLastRecords(node: TestNode): Promise<unknown[]> {
  const { http } = await node.process.event("serving");
  return await Promise.all(PIPELINES.map(async (name) => {
    const response = await fetch(`http://${http}/api/pipelines/${name}`);
    return (await response.json()).last_record_at;
  }));
}

/** Pushes the record `{ n }`. Its number is `sequence`. */
async function push(
  node: TestNode,
  source: string,
  partition: number,
  sequence: number,
  n: number | string,
): Promise<void> {
  const payloadOf = (): string => JSON.stringify({ n });
  assert.ok(await pushRecords(node, source, partition, [sequence, sequence], payloadOf, () => {}));
}

async function untilTableHas(program: Program, table: string, rows: string): Promise<void> {
  let found = "";
  await until(`${table} has ${rows}`, async () => {
    found = await openFolder(program).lake(`select n from ${table} order by n`).then(
      String,
      String,
    );
    return found === rows || undefined;
  }, { state: () => found });
}

export async function fillProblems(program: Program): Promise<void> {
  await using alerts = new AlertReceiver();
  const env = {
    ...alerts.env,
    CONVEYOR_RECORDS__MAX_DEAD_LETTERS_IN_A_ROW: "2",
    // The node reads most of its state from a snapshot.
    CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "10",
  };
  const node = await TestNode.start({ dataDir: "data", env, program });
  try {
    const specs = PIPELINES.map((name) => [name, {
      source: { id: name, service: name },
      steps: [{ parse: { n: "number" } }],
      sink: { sqlite: { path: "lake.db", table: name, create: true } },
    }]);
    await applyTo(node, program, Object.fromEntries(specs));
    for (const name of ["lost", "dismissed"]) {
      await push(node, name, 0, 1, 1);
      await untilTableHas(program, name, "1");
      await openFolder(program).lake(`drop table ${name}`);
      await push(node, name, 0, 2, 2);
      await alerts.waitFor("started", `${name} target_lost_rows`);
    }
    for (const sequence of [1, 2]) await push(node, "paused", 0, sequence, "none");
    for (const name of [PAUSE, DEAD_LETTERS]) await alerts.waitFor("started", name);
    await push(node, "paused", 0, 3, 3);
    await runOn(node, program, "dismiss", "dismissed");
    // The node has stored that the earlier messages were sent before it posts this one.
    await alerts.waitFor("ended", "dismissed target_lost_rows");
    await runOn(node, program, "backup", "save", BACKUP);
    await Deno.writeTextFile(
      join(program.cwd, LAST_RECORDS),
      JSON.stringify(await readLastRecords(node)),
    );
  } finally {
    await node.crash();
  }
}

export async function checkProblems(program: Program, from: "directory" | "backup"): Promise<void> {
  await using alerts = new AlertReceiver();
  if (from === "backup") await openFolder(program).expect(0, `restore ${BACKUP} --data-dir new`);
  const dataDir = from === "backup" ? "new" : "data";
  const node = await TestNode.start({ dataDir, env: alerts.env, program });
  try {
    const problems = await listProblems(node, program);
    for (const name of [LOSS, PAUSE]) assert.ok(problems.includes(name), `${name}: ${problems}`);
    assert.ok(!problems.includes("dismissed target_lost_rows"));
    const times = JSON.parse(await Deno.readTextFile(join(program.cwd, LAST_RECORDS)));
    assert.deepEqual(await readLastRecords(node), times);

    // A backup lacks the record that waits, so its source sends it again.
    await push(node, "paused", 0, 3, 3);
    await push(node, "paused", 1, 1, 4);
    await untilTableHas(program, "paused", "4");
    await runOn(node, program, "resume", "paused");
    await untilTableHas(program, "paused", "3,4");

    // A restored cluster is a new one, and has no open alerts.
    if (from === "backup") return;
    await runOn(node, program, "dismiss", "lost");
    for (const name of [LOSS, PAUSE]) {
      await alerts.waitFor("ended", name);
      assert.ok(!alerts.posted.started.includes(name), `${name} was announced again`);
    }
  } finally {
    await node.crash();
  }
}
