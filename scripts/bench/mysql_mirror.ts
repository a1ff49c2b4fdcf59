/** A mirror from MySQL to MySQL beside the server's own replica. */
import { setTimeout as sleep } from "node:timers/promises";
import { join } from "@std/path";
import { type MysqlSession, TestMysql } from "../../tests/support/mysql/start.ts";
import { NodeProcess } from "../node_process.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { expectCount } from "./pipelines/job.ts";
import { DURABLE, requireMysql } from "./pipelines/mysql_job.ts";
import { usageOf } from "./support/usage.ts";

const [ACCOUNTS, TRANSACTIONS, LARGE_ROWS] = [100_000, 25_000, 5_000_000];
/** Of a transaction, which is that of pgbench. */
const CHANGES = 4;

const TABLES = `
  create table accounts (id int primary key, balance int, filler char(84));
  create table tellers (id int primary key, balance int); create table branches (id int primary key, balance int);
  create table history (id bigint auto_increment primary key, account int, delta int, at datetime(6));
  create table large (id int primary key, n int, note text); create table marks (id int auto_increment primary key)`;
const WORK = `
  create procedure work(count int) while count > 0 do
    set count = count - 1, @id = 1 + floor(rand() * ${ACCOUNTS}), @delta = 1 + floor(rand() * 5000);
    start transaction;
    update accounts set balance = balance + @delta where id = @id;
    update tellers set balance = balance + @delta where id = 1 + @id % 10;
    update branches set balance = balance + @delta where id = 1;
    insert into history values (null, @id, @delta, now(6));
    commit;
  end while`;

function fill(table: string, values: string, count: number): string {
  return `set cte_max_recursion_depth = ${count}; insert into ${table}
    with recursive s (i) as (select 1 union all select i + 1 from s where i < ${count}) select ${values} from s`;
}

export const mysqlMirror: Bench = {
  name: "mysql_mirror",
  title: "transactions as of pgbench to a second MySQL; medians of alternating runs",
  async run({ scale, rounds }) {
    await requireMysql();
    await using stack = new AsyncDisposableStack();
    const source = stack.use(await TestMysql.start("MySQL"));
    const target = stack.use(await source.copy(DURABLE));
    await target.run("create database copy");
    const [from, peer, to] = [
      await source.connect(),
      await target.connect(),
      await target.connect("copy"),
    ]
      .map((it) => stack.use(it)) as [MysqlSession, MysqlSession, MysqlSession];
    await from.run(
      [
        TABLES,
        fill("accounts", "i, 0, ''", ACCOUNTS),
        fill("tellers", "i, 0", 10),
        fill("branches", "i, 0", 1),
        WORK,
      ].join(";"),
    );
    await to.run(TABLES);
    await peer.run(
      `change replication source to source_host = '127.0.0.1', source_port = ${source.port},
      source_user = 'root', source_auto_position = 1; start replica`,
    );
    const dir = await Deno.makeTempDir({ prefix: "conveyor-bench-" });
    stack.defer(() => Deno.remove(dir, { recursive: true }));
    const spec = {
      source: { mysql_changes: { url: `${source.url}?ssl-mode=disabled` } },
      sink: {
        mysql: {
          url: `${target.urlOf("copy")}?ssl-mode=disabled`,
          table: "${record.metadata.table}",
          deletes: true,
        },
      },
    };
    let node = NodeProcess.start({ dataDir: join(dir, "data") });
    stack.defer(async () => void await node.stop());
    const post = async (path: string, body = {}) => {
      const request = {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(body),
      };
      const response = await fetch(
        `http://${(await node.event("serving")).http}/api/${path}`,
        request,
      );
      const text = await response.text();
      if (!response.ok) throw new Error(text);
    };
    const manifest = {
      apiVersion: "conveyor.etl/v1",
      kind: "Pipeline",
      metadata: { name: "mirror" },
      spec,
    };
    await post("manifests/apply", { manifest: JSON.stringify(manifest) });
    const mark = async () =>
      Number(await from.run("insert into marks values (); select last_insert_id()"));
    const waitFor = async (session: MysqlSession, id: number, pollMs = 20) => {
      const select = () => session.run(`select 1 from marks where id = ${id}`).catch(() => []);
      while ((await select()).length === 0) await sleep(pollMs);
    };
    const followers = [
      {
        name: "conveyor",
        session: to,
        set: (is: boolean) => post(`pipelines/mirror/${is ? "enable" : "disable"}`),
      },
      {
        name: "replica",
        session: peer,
        set: (is: boolean) => peer.run(`${is ? "start" : "stop"} replica`),
      },
    ].map((it) => ({ ...it, seconds: [] as number[] }));
    for (const { session, set } of followers) {
      await waitFor(session, await mark()).then(async () => void await set(false));
    }

    const count = Math.ceil(TRANSACTIONS * scale);
    for (let round = 0; round < rounds; round++) {
      await from.run(`call work(${count})`);
      const last = await mark();
      // With their start: a first mark would arrive in one batch with many changes.
      for (const { session, set, seconds } of followers) {
        const start = performance.now();
        await set(true);
        await waitFor(session, last);
        seconds.push((performance.now() - start) / 1_000);
        await set(false);
      }
    }

    await node.stop();
    node = NodeProcess.start({ dataDir: join(dir, "data") });
    await post("pipelines/mirror/enable");
    const rows = Math.ceil(LARGE_ROWS * scale);
    await from.run(fill("large", "i, i, left(sha2(i, 224), 32)", rows));
    await waitFor(to, await mark(), 500);
    expectCount("conveyor", Number(await to.run("select count(*) from large")), rows);
    const [ours = NaN] = followers.map(({ seconds }) => percentile(seconds, 0.5));
    return [
      ["program", "changes/s", "our rate is", "peak MiB, large transaction"],
      ...followers.map(({ name, seconds }, i) => [
        name,
        format(CHANGES * count / percentile(seconds, 0.5)),
        `${format(percentile(seconds, 0.5) / ours, 2)} x`,
        i === 0 ? format(usageOf(node.pid).peakBytes / 2 ** 20) : "-",
      ]),
    ];
  },
};
