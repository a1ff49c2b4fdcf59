// Mirrors that `once` runs.

import assert from "node:assert/strict";
import { jobFolder, once, writeManifest } from "../../support/jobs.ts";
import { NO_FAULT, TcpProxy } from "../../support/network/tcp_proxy.ts";
import { ROUTED, type TestMirror } from "../../support/postgres/mirror.ts";
import { until } from "../../support/until.ts";
import { type Cases, T } from "./cases.ts";

type Ended = Awaited<ReturnType<typeof once>>;

const ROW_COUNT = 3_000;
const ROWS = `select i, repeat('x', 1000) from generate_series(1, ${ROW_COUNT}) i`;
const COUNTS = "select count(*) || ' ' || count(distinct id) from t";
const EACH_ONCE = [`${ROW_COUNT} ${ROW_COUNT}`];
/** About half of the table. */
const BYTES_BEFORE_BREAK = 1_500_000;

async function runJob(
  m: TestMirror,
  { sink = ROUTED, port = m.mirrors.server.port, args = [] }: {
    readonly sink?: object;
    readonly port?: number;
    readonly args?: readonly string[];
  } = {},
): Promise<Ended> {
  await using folder = await jobFolder();
  const url = Object.assign(new URL(m.mirrors.urlOf(`${m.name}_from`)), { port }).href;
  const spec = {
    source: { postgres_changes: { url, tables: ["t"] } },
    sink: { postgres: { url: m.mirrors.urlOf(`${m.name}_to`), ...sink } },
  };
  await writeManifest(folder.path, JSON.stringify(spec).slice(1, -1), m.name);
  return await once(folder.path, args, m.name);
}

/** Breaks the connections of the source once the sink has some rows, and before it has all. */
async function runWithBreak(
  m: TestMirror,
  columns: string,
  options: Parameters<typeof runJob>[1] = {},
): Promise<Ended> {
  await m.from(`create table t (${columns}); alter table t replica identity full;
    insert into t ${ROWS}`);
  await m.to(`create table t (${options.sink ? "id int, v text" : columns})`);
  const host = "127.0.0.1";
  const proxy = await TcpProxy.listen({ host, port: 0 }, { host, port: m.mirrors.server.port });
  try {
    proxy.setFaults((_from, _to, bytes) => ({ ...NO_FAULT, stalled: bytes > BYTES_BEFORE_BREAK }));
    const ended = runJob(m, { ...options, port: proxy.port });
    await until("the first rows", async () => (await m.to("select id from t limit 1"))[0]);
    proxy.closeConnections();
    proxy.setFaults(() => NO_FAULT);
    return await ended;
  } finally {
    await proxy.close();
  }
}

/** Only a job with a data directory applies the changes between its two snapshots. */
async function checkKeyless(m: TestMirror, args: readonly string[]): Promise<void> {
  const { code, err } = await runWithBreak(m, "id int, v text", { args });
  assert.deepEqual([code, await m.to(COUNTS)], [args.length > 0 ? 0 : 4, EACH_ONCE], err);
  assert.match(err, /table public.t is read from its start, since its read was interrupted/);
}

export const JOB_CASES: Cases = {
  "a job starts a table without a key again from empty after a broken connection": (m) =>
    checkKeyless(m, []),

  "a job with a data directory starts an interrupted table without a key again": (m) =>
    checkKeyless(m, ["--data-dir", "state"]),

  async "a job continues a table after its last key when the connection breaks"(m) {
    const sink = { table: "t", deletes: false };
    const { code, err } = await runWithBreak(m, "id int primary key, v text", { sink });
    assert.deepEqual([code, await m.to(COUNTS)], [4, EACH_ONCE], err);
    assert.match(err, /continues in a newer snapshot/);
  },

  async "a job fails if its sink cannot take back the rows of an interrupted table"(m) {
    const { code, err } = await runWithBreak(m, "id int, v text", {
      sink: { table: "t", deletes: false },
    });
    assert.equal(code, 1, err);
    assert.match(err, /public.t was interrupted, and cannot continue, since it has no key/);
  },

  async "a job without a data directory warns that it deletes no rows"(m) {
    const sink = { ...ROUTED, create: true };
    await m.from(T);
    assert.doesNotMatch((await runJob(m, { sink })).err, /had rows/);
    await m.from("delete from t where id = 2");
    const { err } = await runJob(m, { sink });
    assert.match(
      err,
      /had rows in the sink before, and those that the source lacks stay; .*--data-dir/,
    );
  },
};
