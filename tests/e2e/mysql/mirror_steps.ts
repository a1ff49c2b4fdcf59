import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { parquetReadObjects } from "hyparquet";
import { compressors } from "hyparquet-compressors";
import { forEachAtOnce } from "../../../lib/base/concurrency.ts";
import { MysqlMirror, type Side } from "../../support/mysql/mirror.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { runProgram, withTempDir } from "../../support/nodes.ts";
import { ROUTED, TestMirrors } from "../../support/postgres/mirror.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { until } from "../../support/until.ts";
import { waitForEndOfRead } from "../mirror/cases.ts";
import { ACCOUNT_TABLES, checkSums, checkTransfers, createAccounts } from "../mirror/transfers.ts";
import { checkMirror } from "../oracle/cases.ts";
import { openChanges } from "./changes_steps.ts";
import { checkLake } from "./lake_steps.ts";
import { createHardRow, hardValues } from "./values.ts";

export type Case = readonly [from: Side, to: Side, body: (m: MysqlMirror) => Promise<void>];

const T =
  "create table t (id int primary key, v text); insert into t values (1, 'a'), (2, 'b'), (3, 'c')";
const ALL = "select * from t order by 1";
const COLUMNS =
  "select attname, format_type(atttypid, atttypmod) from pg_attribute where attnum > 0 and not attisdropped and attrelid = ";

/** Those that PostgreSQL and Parquet can hold. */
function portableValues({ server }: MysqlMirror) {
  return hardValues(server.flavor).filter(([, literal]) => !/-00'$|^'-\d+:/.test(literal));
}

async function verified(m: MysqlMirror, body = {}): Promise<void> {
  const verification = await m.post("verify", body);
  assert(verification.equal, JSON.stringify(verification));
}

/** Each kind of difference is found and repaired. */
async function checkVerify(m: MysqlMirror): Promise<void> {
  await m.from(`create table t (id varchar(9), n int, v text, primary key (id, n));
    insert into t values ('a', 1, 'a'), ('B', 2, 'b'), ('c', 3, 'c')`);
  await m.apply();
  await m.equal("select * from t order by n");
  await waitForEndOfRead(m);
  await verified(m);
  await m.to(
    "update t set v = 'A' where n = 1; delete from t where n = 2; insert into t values ('C', 3, 'c')",
  );
  const { tables: [{ differences }] } = await m.post("verify");
  assert.deepEqual(differences.map((it: { key: string }) => it.key).sort(), [
    '{"id":"B","n":2}',
    '{"id":"C","n":3}',
    '{"id":"a","n":1}',
  ]);
  await m.post("verify", { repair: true });
  await m.equal("select * from t order by n");
}

const FILTERED = { acceptUnlogged: ["statements"] };

/** It restarts the server. */
async function checkExcluded(m: MysqlMirror): Promise<void> {
  const { server } = m;
  const database = `${m.name}_from`;
  const plain = openChanges(server.urlOf(database), ["t"], FILTERED);
  await plain.read();
  await m.whileStopped(() => server.restart([`--binlog-ignore-db=${database}`]));
  await m.from("update t set v = 'excluded'");
  await m.says(/binlog_ignore_db/);
  await assert.rejects(plain.read(), /binlog_ignore_db/);
  await m.whileStopped(() => server.restart(["--binlog-ignore-db=other"]));
  await m.equal(ALL);
  await m.says(/has run without logging .* had to be read again/);
  await assert.rejects(plain.read(), /has run without logging .*offsets delete/);
}

async function checkUnlogged(m: MysqlMirror): Promise<void> {
  const { server } = m;
  const database = `${m.name}_from`;
  await m.from(T);
  await m.apply(FILTERED);
  await m.equal(ALL);
  await checkExcluded(m);
  const plain = openChanges(server.urlOf(database), ["t"], FILTERED);
  await plain.read();
  await m.whileStopped(() => server.restart(["--skip-log-bin"]));
  await m.from("delete from t where id = 1; update t set v = 'x'");
  await m.says(/the binary log is off/);
  await assert.rejects(plain.read(), /the binary log is off/);
  // A read-only primary is no replica.
  const settings = [`--binlog-do-db=${database}`, "--read-only", "--skip-log-slave-updates"];
  await m.whileStopped(() => server.restart(settings));
  await m.equal(ALL);
  await m.says(/has run without logging .* had to be read again/);
  await assert.rejects(
    openChanges(server.urlOf(database), ["t"]).read(),
    /the binary log lacks `truncate`.*`acceptUnlogged: \[statements\]`/,
  );
  await assert.rejects(plain.read(), /has run without logging .*offsets delete/);
  // A request goes into a database that is logged.
  await m.apply({ url: server.url, tables: [`${database}.t`], ...FILTERED });
  await m.to("delete from t");
  await verified(m, { repair: true });
  await m.whileStopped(() => server.restart());
}

/** Every source on the server that starts meanwhile misses the transaction, so this runs alone. */
async function checkEarlierXa(m: MysqlMirror): Promise<void> {
  await m.from(T);
  await using session = await m.server.connect(`${m.name}_from`);
  await session.run("xa start 'm'; delete from t where id = 1; xa end 'm'; xa prepare 'm'");
  await m.apply();
  await m.equal(ALL);
  await session.run("xa commit 'm'");
  await m.equal(ALL);
  await m.says(/commits an XA transaction .* had to be read again/);
}

const CASES: Record<string, Case> = {
  "columns of a renamed table are swapped once, although the migration is repeated": [
    "mysql",
    "mysql",
    async (m) => {
      await m.from(
        "create table t (id int primary key, a text, b text); insert into t values (1, 'a', 'b')",
      );
      await m.apply({ tables: undefined });
      await m.equal(ALL);
      // This column makes the last alteration fail, after the swap.
      await m.to("alter table t add NewOne int");
      await m.from(`alter table t rename column a to b, rename column b to a, add new_one int;
      rename table t to u; insert into u (id, a, b) values (2, 'x', 'y')`);
      await m.says(/has the column "NewOne"/);
      assert.deepEqual(await m.to("select name from conveyor_tables"), ["u"]);
      await m.to("alter table u drop NewOne");
      await m.equal("select id, a, b from u order by 1");
    },
  ],
  "columns are swapped if the migration has ended right after the rename of their table": [
    "mysql",
    "mysql",
    async (m) => {
      await m.from(
        "create table t (id int primary key, a text, b text); insert into t values (1, 'a', 'b')",
      );
      await m.apply({ tables: undefined });
      await m.equal(ALL);
      await m.to("rename table t to u");
      await m.from(`alter table t rename column a to b, rename column b to a;
      rename table t to u; insert into u (id, a, b) values (2, 'x', 'y')`);
      await m.equal("select id, a, b from u order by 1");
      assert.deepEqual(await m.to("select name from conveyor_tables"), ["u"]);
    },
  ],
  "PostgreSQL gets the types and values": ["mysql", "postgres", async (m) => {
    await createHardRow(m.from, "t", portableValues(m));
    await m.apply();
    await m.equal("select n from t");
    await m.from("update t set n = 1");
    await m.equal("select n from t");
    await verified(m);
    assert.deepEqual(await m.to("select c2, c14, c15, c16, c20::text, pg_typeof(c20) from t"), [
      "18446744073709551615,0.1234567,0.30000000000000004,1e+300,2026-03-01 12:00:00.123456+00,timestamp with time zone",
    ]);
  }],
  "the same kind of server gets all values": ["mysql", "mysql", async (m) => {
    // JSON text has no decimals and dates.
    const values = hardValues(m.server.flavor).filter(([, literal]) =>
      !literal.startsWith("json_array")
    );
    await createHardRow(m.from, "t", values);
    await m.apply();
    const shown = values.map(([type], i) =>
      /zerofill/.test(type)
        ? `c${i} + 0`
        : /^(json|set|enum|.*char)/.test(type)
        ? `c${i}`
        : /^(vector|point|bi[nt]|blob)/.test(type)
        ? `hex(c${i})`
        : `concat(c${i})`
    );
    await m.equal(`select ${shown} from t`);
    await verified(m);
  }],
  "MySQL gets the types and values of PostgreSQL": ["postgres", "mysql", async (m) => {
    await m.from(
      `create table t (id text primary key, n numeric, b bool, at timestamptz, x bytea, j jsonb, u uuid, l int[]);
      insert into t values ('a', 1.10, true, '2026-03-01 12:00:00.000001+02', '\\x4142', 'null', md5('')::uuid, '{1,2}'),
        ('A', null, false, null, null, '{"b": 1, "aa": 1.50}', null, null)`,
    );
    await m.apply();
    await m.equal("select count(*) from t");
    assert.deepEqual(
      await m.to("select n = 1.1, b, at, x, j, u, json_length(l) from t where id = 'a'"),
      [
        "1,1,2026-03-01 10:00:00.000001,AB,null,d41d8cd9-8f00-b204-e980-0998ecf8427e,2",
      ],
    );
    await m.from("alter table t rename b to ok; delete from t where id = 'A'");
    await m.equal("select id from t where ok is not null");
    await verified(m);
    await m.from("update t set n = 1e-31");
    await m.says(/table t refuses a change: field "n".*holds exactly/);
  }],
  "a value that PostgreSQL cannot hold blocks until its column is text": [
    "mysql",
    "postgres",
    async (m) => {
      await m.from(
        "set sql_mode = ''; create table t (id int primary key, d date); insert into t values (1, '0000-00-00')",
      );
      await m.apply();
      await m.says(/table t refuses a change.*0000-00-00/);
      await m.to(
        "create table if not exists t (id int primary key, d date); alter table t alter d type text",
      );
      await m.equal(ALL);
    },
  ],
  "readers see whole transactions": ["mysql", "mysql", async (m) => {
    await createAccounts(m);
    await m.apply(ACCOUNT_TABLES);
    await using reader = await m.server.connect(`${m.name}_to`);
    await checkTransfers(m, (select) => reader.run(select));
    await m.to(
      "alter table a add u int default 1, add w int as (if(id >= 5000, u, null)) stored unique",
    );
    await m.from(`begin; insert into a values (5000, -1, 41), (5001, 0, 41);
      insert into b values (5000, 1, 41); commit`);
    await checkSums((select) => reader.run(select), 41);
    assert.deepEqual(await m.to("select max(id) from a"), ["5000"]);
  }],
  "verify finds and repairs differences in PostgreSQL": ["mysql", "postgres", checkVerify],
  "verify finds and repairs differences in MySQL": ["postgres", "mysql", checkVerify],
  "verify finds and repairs differences in the same kind of server": [
    "mysql",
    "mysql",
    checkVerify,
  ],
  "migrations are followed, also those during a stop": ["mysql", "postgres", async (m) => {
    await m.from(T);
    await m.apply({}, { dropColumns: true });
    await m.equal(ALL);
    await m.from("alter table t add a int, add index (a)");
    await m.equal(ALL);
    await m.whileStopped(() =>
      m.from(
        `update t set v = 'x'; alter table t change v w varchar(9), add b bigint default 5, drop a;
        insert into t values (4, 'd', 1); rename table t to u`,
      )
    );
    await m.says(/there is no table .*\.t; .*write its new name/);
    await m.apply({ tables: ["u"] }, { dropColumns: true });
    await m.equal("select * from u order by 1");
    assert.deepEqual(await m.to(`${COLUMNS}'u'::regclass order by attnum`), [
      "id,integer",
      "w,text",
      "b,bigint",
    ]);
    assert.deepEqual(await m.to("select to_regclass('t')"), [""]);
  }],
  "a mirror reads a table again in place of an event that it cannot decode": [
    "mysql",
    "postgres",
    async (m) => {
      await m.from(`${T}; alter table t add n int`);
      await m.apply();
      await m.equal(ALL);
      await m.from(
        "set binlog_row_image = 'MINIMAL'; update t set n = 1; set binlog_format = 'STATEMENT'; delete from t where id = 2",
      );
      await m.equal(ALL);
      await m.says(/had to be read again; set binlog_row_image to 'FULL'/);
    },
  ],
  "a table without a key whose copy has rows gets a warning": ["postgres", "mysql", async (m) => {
    for (const run of [m.from, m.to]) await run("create table t (n int); insert into t values (1)");
    await m.from("alter table t replica identity full");
    await m.apply();
    await m.says(/had rows in the sink before, and has no key.*reread/);
    await m.post("reread", { table: "t" });
    await m.from("insert into t values (2)");
    await m.equal(ALL);
  }],
  "a migration in MySQL that a crash has cut in half is completed": [
    "postgres",
    "mysql",
    async (m) => {
      await m.from(
        "create table t (id int primary key, a text, b text); insert into t values (1, 'a', 'b')",
      );
      await m.apply();
      await m.equal(ALL);
      await m.to(`create table seen (name text, note text, tables int);
      create trigger sees before insert on conveyor_tables for each row insert into seen select new.name, new.definition, count(*)
      from information_schema.tables where table_schema = database() and table_name = new.name`);
      await m.from("create table u (id int primary key, n int); insert into u values (1, 1)");
      await m.apply({ tables: ["t", "u"] });
      await m.equal("select * from u");
      assert.deepEqual(await m.to("select min(tables) from seen where name = 'u'"), ["0"]);
      await m.from("alter table u alter n type text; insert into u values (2, 'x')");
      await m.equal("select * from u order by 1");
      // As a crash leaves it between the new type and its note, with an older definition still to come.
      await m.to(`create table half as select note from seen where note like '%"type":""%';
        update conveyor_tables, half set definition = note where name = 'u'`);
      await m.from("alter table u alter n type int using 7");
      await m.equal("select * from u order by 1");
      const type =
        "select data_type from information_schema.columns where table_schema = database()";
      assert.deepEqual(await m.to("select count(*) > 0 from half"), ["1"]);
      assert.deepEqual(await m.to(`${type} and table_name = 'u' and column_name = 'n'`), ["int"]);
      // As a crash leaves it, before the first of the renames that exchange two columns.
      await m.to(
        "update conveyor_tables set definition = json_set(definition, '$.fields', json_array()) where name = 't'",
      );
      await m.from(
        `alter table t rename a to z; alter table t rename b to a; alter table t rename z to b;
      insert into t (id) values (2)`,
      );
      await m.equal("select id, a, b from t order by 1");
    },
  ],
  "cascades that the log lacks block, and verify repairs accepted ones": [
    "mysql",
    "postgres",
    async (m) => {
      await m.from(
        `${T}; create table child (id int primary key, foreign key (id) references t (id) on delete cascade);
      insert into child values (1), (2)`,
      );
      if (m.server.flavor === "MariaDB") {
        await m.apply({ tables: undefined });
        await m.says(/foreign keys of .*child .*`acceptUnlogged: \[cascades\]`/);
      }
      await m.apply({ tables: undefined, acceptUnlogged: ["cascades"] });
      await m.equal("select * from child order by 1");
      await m.from("delete from t where id = 1");
      await m.equal(ALL);
      await m.post("verify", { repair: true });
      await m.equal("select * from child order by 1");
    },
  ],
  "a foreign key with set null arrives, at the latest with verify": [
    "mysql",
    "postgres",
    async (m) => {
      const children = "select id, coalesce(parent, 0) from child order by 1";
      await m.from(`${T}; create table child (id int primary key, parent int,
      foreign key (parent) references t (id) on delete set null); insert into child values (1, 1), (2, 2)`);
      await m.apply({ tables: undefined, acceptUnlogged: ["cascades"] });
      await m.equal(children);
      await waitForEndOfRead(m);
      await m.from("delete from t where id = 1");
      await m.equal(ALL);
      await m.post("verify", { repair: true });
      await m.equal(children);
    },
  ],
  "SQLite gets the values": ["mysql", "mysql", async (m) => {
    const path = join(m.mirrors.folder, `${m.name}.db`);
    await createHardRow(m.from, "t", hardValues(m.server.flavor));
    await m.apply({}, {}, { sink: { sqlite: { path, ...ROUTED, create: true } } });
    await until("equal rows", async () => (await m.post("verify")).equal || undefined, {
      everyMs: 200,
    });
    using database = new DatabaseSync(path, { readOnly: true, timeout: 10_000 });
    assert.deepEqual({ ...database.prepare("select c2, c17 from t").get() }, {
      c2: "18446744073709551615",
      c17: "0000-00-00",
    });
  }],
  "a job keeps a lake through a migration, and waits for no file": ["mysql", "mysql", checkLake],
  "once writes Parquet with the types of the table": ["mysql", "mysql", async (m) => {
    await createHardRow(m.from, "t", portableValues(m));
    await withTempDir(async (folder) => {
      const spec = {
        source: { mysql_changes: { url: m.server.urlOf(`${m.name}_from`) } },
        sink: { file: { path: join(folder, "t.parquet") } },
      };
      const manifest = {
        apiVersion: "conveyor.etl/v1",
        kind: "Pipeline",
        metadata: { name: "copy" },
        spec,
      };
      await Deno.writeTextFile(join(folder, "copy.yaml"), JSON.stringify(manifest));
      const { code, stderr } = await runProgram(["once", "-f", join(folder, "copy.yaml")], {
        env: { CONVEYOR_STEPS__PATHS: folder },
      });
      assert.equal(code, 0, stderr);
      const [row] = await parquetReadObjects({
        file: (await Deno.readFile(join(folder, "t.parquet"))).buffer,
        compressors,
      });
      assert.deepEqual([row?.c2, row?.c3, row?.c20.toISOString()], [
        2n ** 64n - 1n,
        -(2n ** 63n),
        "2026-03-01T12:00:00.123Z",
      ]);
    });
  }],
};

/** The cases mostly wait, so several run at once. CASE=TEXT selects some; `only` replaces all. */
export async function testMirrors(
  t: Deno.TestContext,
  server: TestMysql,
  only?: Record<string, Case>,
): Promise<void> {
  const cases = only ?? CASES;
  const isChosen = (name: string) => new RegExp(Deno.env.get("CASE") ?? "").test(name);
  await using postgres = await TestPostgres.start("server", {
    settings: ["wal_level = logical", "timezone = UTC"],
  });
  await withTempDir(async (folder) => {
    const mirrors = new TestMirrors(postgres, folder);
    await mirrors.startNode();
    try {
      await forEachAtOnce(
        Object.entries(cases).filter(([name]) => isChosen(name)),
        6,
        async ([name, [from, to, body]]) => {
          const fn = async () => {
            await using m = await MysqlMirror.create(
              mirrors,
              server,
              `m${Object.keys(cases).indexOf(name)}`,
              from,
              to,
            );
            await body(m);
          };
          await t.step({
            name,
            fn,
            sanitizeOps: false,
            sanitizeResources: false,
            sanitizeExit: false,
          });
        },
      );
      if (only !== undefined) return;
      if (isChosen("oracle")) {
        await t.step("the oracle", () => checkMirror(mirrors, server));
      }
      if (server.flavor === "MySQL" && isChosen("XA")) {
        await t.step("an XA transaction that was prepared before the start", async () => {
          await using m = await MysqlMirror.create(mirrors, server, "xa", "mysql", "postgres");
          await checkEarlierXa(m);
        });
      }
      if (server.flavor === "MariaDB" && isChosen("unlogged")) {
        await t.step("a log that is off or filtered", async () => {
          await using m = await MysqlMirror.create(
            mirrors,
            server,
            "unlogged",
            "mysql",
            "postgres",
          );
          await checkUnlogged(m);
        });
      }
    } finally {
      await mirrors.node.crash();
    }
  });
}
