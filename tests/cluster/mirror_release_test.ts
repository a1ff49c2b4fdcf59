// pgbench runs against a database that is mirrored, while nodes are killed and the server is restarted.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import postgres from "postgres";
import { PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { runProgram, withTempDir } from "../support/nodes.ts";
import { runTool } from "../support/postgres/programs.ts";
import { TestPostgres } from "../support/postgres/start.ts";
import { until } from "../support/until.ts";

const TABLES = {
  pgbench_accounts: "aid, bid, abalance, filler",
  pgbench_branches: "bid, bbalance",
  pgbench_tellers: "tid, bid, tbalance",
  pgbench_history: "id, aid, delta, to_json(mtime) #>> '{}' as mtime",
  documents: "id, n, body",
};
/** The sink waits at a quarter of them, while the source can read 10,000 more. */
const ACCOUNTS = 40_000;

/** Inserts, deletes, changed keys, and updates that leave a large value out. */
const DOCUMENTS = `
\\set a random(1, 200)
\\set b random(1, 200)
select pg_advisory_lock(1);
insert into documents select :a, 0, string_agg(md5(random()::text), '') from generate_series(1, 100) on conflict do nothing;
update documents set n = n + 1 where id = :b;
update documents set id = :b where id = :a + 1 and not exists (select from documents where id = :b);
delete from documents where id = :b + 1 and :a % 2 = 0;
select pg_advisory_unlock(1);
`;

const manifest = (name: string, sink: string, node = "") => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  ${node}
  source: { postgres_changes: { url: { env: FROM }, tables: [${Object.keys(TABLES)}] } }
  sink: { ${sink}, table: "\${record.metadata.table}", deletes: true } }
`;

Deno.test(
  "a mirror is equal after killed nodes and a restarted server",
  () => withTempDir(run),
);

async function run(folder: string): Promise<void> {
  await using source = await TestPostgres.start("server", { settings: ["wal_level = logical"] });
  await using target = await TestPostgres.start("server");
  const [from, to] = [source, target].map(({ url }) => postgres(url, { onnotice() {} })) as [
    postgres.Sql,
    postgres.Sql,
  ];
  for (const [{ url, dir }, sql, steps] of [[source, from, "dtgp"], [target, to, "dtp"]] as const) {
    await runTool("pgbench", ["-i", "-I", steps, url], dir);
    await sql.unsafe(`alter table pgbench_history add id bigserial primary key;
      create table documents (id int primary key, n int not null, body text)`);
  }
  await from`delete from pgbench_accounts where aid > ${ACCOUNTS}`;
  await Deno.writeTextFile(join(source.dir, "documents.sql"), DOCUMENTS);
  const file = join(folder, "mirror.db");
  const env = {
    FROM: source.url,
    TO: target.url,
    CONVEYOR_STEPS__PATHS: folder,
    // Three nodes, two servers and pgbench can keep a node from running for longer than the defaults allow.
    CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1500",
    CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "5",
  };
  let isLoading = true;
  const load = (async () => {
    const scripts = ["-b", "tpcb-like@4", "-f", "documents.sql@1"];
    const args = ["-n", "-c", "2", "-R", "200", "-T", "1", ...scripts, source.url];
    // It fails while the server is down.
    while (isLoading) await runTool("pgbench", args, source.dir).catch(() => {});
  })();
  const count = async (table: string) =>
    Number((await to.unsafe(`select count(*) from ${table}`))[0]?.count);
  const moreHistory = async () => {
    const before = await count("pgbench_history");
    await until(
      "more changes",
      async () => await count("pgbench_history") > before + 100 || undefined,
    );
  };
  try {
    await withCluster({ env }, async (cluster) => {
      const cli = (...args: string[]) =>
        runProgram([...args, "--server", cluster.node(1).addresses.grpc]);
      const path = join(folder, "mirror.yaml");
      await Deno.writeTextFile(
        path,
        `${manifest("mirror", "postgres: { url: { env: TO }")}---${
          manifest("local", `sqlite: { path: ${file}, create: true`, "node: 2")
        }`,
      );
      // The sink waits for this row, so the kill is in the middle of the snapshot.
      const holder = await to.reserve();
      await holder`begin`;
      await holder`insert into pgbench_accounts (aid) values (${ACCOUNTS / 4})`;
      await until(
        "the pipelines",
        async () => (await cli("apply", "-f", path)).code === 0 || undefined,
      );
      await until(
        "the first rows",
        async () => await count("pgbench_accounts") > 5_000 || undefined,
      );
      let owner = await ownerOf(cluster);
      await owner.kill();
      await holder`rollback`;
      holder.release();
      await moreHistory();
      await owner.restart();

      await source.stop();
      await source.start();
      await moreHistory();

      owner = await ownerOf(cluster);
      await owner.kill();
      await moreHistory();
      await owner.restart();
      await cluster.node(2).kill();
      await cluster.node(2).restart();
      await moreHistory();
      isLoading = false;
      await load;

      using database = new DatabaseSync(file, { readOnly: true, timeout: 10_000 });
      for (const [table, columns] of Object.entries(TABLES)) {
        const select = `select ${columns} from ${table} order by 1`;
        const textOf = (rows: readonly object[]) =>
          rows.map((row) => Object.values(row).join()).join("\n");
        const expected = textOf(await from.unsafe(select));
        assert(expected !== "");
        const inSqlite = database.prepare(select.replace(/to_json.* as /, ""));
        await until(`equal ${table}`, async () => {
          return textOf(await to.unsafe(select)) === expected &&
              textOf(inSqlite.all()) === expected || undefined;
        }, { everyMs: 500 });
      }

      const described = await until("the retained WAL", async () => {
        const result = await cli("describe", "pipeline", "mirror");
        return /RETAINED WAL\nsource +[\d.]+ MB/.test(result.stdout) ? result : undefined;
      });
      assert.match(described.stdout, / 0 dead/);
      await until(
        "the disabled pipeline",
        async () => (await cli("disable", "pipeline", "mirror")).code === 0 || undefined,
      );
      await until("the WAL of a disabled pipeline", async () => {
        const { metrics } = await cluster.node(3).client.call(PROTOS.admin.GetMetrics, {});
        return metrics['conveyor_source_retained_bytes{pipeline="mirror",stage="source"}'];
      });
      for (const name of ["mirror", "local"]) {
        const { code, stderr } = await cli("delete", "pipeline", name, "--force");
        assert.deepEqual([code, stderr], [0, ""]);
      }
      const left =
        await from`select from pg_replication_slots union all select from pg_publication`;
      assert.equal(left.length, 0);
    });
  } finally {
    isLoading = false;
    await Promise.all([load, from.end(), to.end({ timeout: 1 })]);
  }
}

function ownerOf(cluster: TestCluster): Promise<ReturnType<TestCluster["node"]>> {
  return until("an owner", async () => {
    const request = { source_id: "mirror/source" };
    const answer = await cluster.node(1).client.tryCall(PROTOS.checkpoint.GetSourceOffset, request);
    const id = answer.type === "done" ? Number(answer.value.owners[0]?.node_id ?? 0) : 0;
    return id === 0 ? undefined : cluster.node(id);
  });
}
