import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { POSITION_FORMAT } from "../../../lib/connectors/mysql/binlog/position.ts";
import { TestChanges } from "../../../lib/connectors/postgres/replication/fixtures_test.ts";
import { MYSQL_CHANGES } from "../../../lib/connectors/mysql/changes_source.ts";
import { Database } from "../../../lib/connectors/mysql/connection/database.ts";
import { testContext } from "../../../lib/steps/fixtures_test.ts";
import type { SourceKind } from "../../../lib/steps/step.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import { until } from "../../support/until.ts";
import { createHardRow, hardValues } from "./values.ts";

export function openChanges(url: string, tables: string[], options: object = {}): TestChanges {
  return new TestChanges(tables[0]!, { url, tables, ...options }, MYSQL_CHANGES as SourceKind);
}

/** Rows from 1 to `count`, as `n`. */
export function series(count: number): string {
  const digit = `(${Array.from({ length: 10 }, (_, i) => `select ${i} d`).join(" union all ")})`;
  const places = Array.from(String(count - 1), (_, i) => i);
  const n = `1 + ${places.map((i) => `${10 ** i} * d${i}.d`).join(" + ")}`;
  return `(select ${n} n from ${
    places.map((i) => `${digit} d${i}`)
  } where ${n} <= ${count}) series`;
}

export async function testChangesSource(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database changes");
  const run = (statements: string) => server.run(statements, "changes");
  const [url, isMysql] = [server.urlOf("changes"), server.flavor === "MySQL"];
  /** A source that has read the empty table. */
  const start = async (table: string, columns = "id int primary key, v text", options = {}) => {
    await run(`create table ${table} (${columns})`);
    const source = openChanges(url, [table], options);
    await source.read();
    return source;
  };

  await t.step("a row has the same values when it is read and when it changes", async () => {
    await run("set global time_zone = '-05:00'");
    const payloadOf = await createHardRow(run, "hard", hardValues(server.flavor));
    const source = openChanges(url, ["hard"]);
    assert.deepEqual(await source.read(), [`read hard ${payloadOf(0)}`]);
    await run("update hard set n = 1; set global time_zone = default");
    assert.deepEqual(
      (await source.read())[0]?.split(',"c'),
      `update hard ${payloadOf(1)}`.split(',"c'),
    );
    const { metadata, key, eventTimeMs } = source.records[0]!;
    assert.deepEqual([...metadata!.keys()], ["op", "schema", "table", "lsn", "commit_time"]);
    assert.deepEqual([String(Buffer.from(key!)), Date.parse(metadata!.get("commit_time")!)], [
      '{"id":1}',
      eventTimeMs,
    ]);
    assert.deepEqual(await source.read(), []);
  });

  await t.step("keys, old values, hidden columns and truncates", async () => {
    const hidden = isMysql ? "key ((n + 1)), key ((cast(j as signed array)))" : "unique (j)";
    const columns =
      `id int not null unique, n int, j json, d int as (2 * n) virtual, s int as (3 * n) stored, ${hidden}`;
    const source = await start("ops", columns, { oldValues: true });
    await run(
      "insert into ops (id, n) values (1, 1); update ops set n = 2; update ops set id = 2; truncate ops",
    );
    assert.deepEqual(await source.read(), [
      'insert ops {"id":1,"n":1,"j":null,"s":3}',
      'update ops {"id":1,"n":2,"j":null,"s":6}',
      'delete ops {"id":1}',
      'insert ops {"id":2,"n":2,"j":null,"s":6}',
      "truncate ops {}",
    ]);
    assert.equal(source.records[1]?.metadata?.get("old"), '{"id":1,"n":1,"j":null,"s":3}');
  });

  if (!isMysql) {
    await t.step("a year of two digits has them in its changes too", async () => {
      const source = await start("years", "id int primary key, y year(2)");
      await run("insert into years values (1, 2015)");
      assert.deepEqual(await source.read(), ['insert years {"id":1,"y":15}']);
      assert.deepEqual(await openChanges(url, ["years"]).read(), ['read years {"id":1,"y":15}']);
    });
  }

  await t.step("a limit of the server on the time of statements cuts no read", async () => {
    const name = isMysql ? "max_execution_time" : "max_statement_time";
    await run(`set global ${name} = 100000`);
    using database = new Database({ url }, 1, testContext());
    const wait = { signal: new AbortController().signal };
    const [[limit] = []] = await database.use(wait, ({ rows }) => rows(`select @@${name}`))
      .finally(() => run(`set global ${name} = 0`));
    assert.equal(Number(limit), 0);
  });

  await t.step("each value has its own name across a migration", async () => {
    const source = await start("moved");
    await run(
      `insert into moved values (1, 'a'); alter table moved add m int after id; insert into moved values (2, 7, 'b');
      alter table moved rename column v to w; delete from moved where id = 1`,
    );
    assert.deepEqual(await source.read(), [
      'insert moved {"id":1,"v":"a"}',
      'insert moved {"id":2,"m":7,"v":"b"}',
      'delete moved {"id":1}',
    ]);
  });

  await t.step("a table without a key has each row once, also under inserts", async () => {
    await run(`create table keyless (n int); insert into keyless select n from ${series(3_000)}`);
    await using writer = await server.connect("changes");
    await using source = openChanges(url, ["keyless"]);
    source.start();
    let count = 3_000;
    await until("changes after the rows", async () => {
      await writer.run(`insert into keyless values (${++count})`);
      return source.lines.at(-1)?.startsWith("insert") || undefined;
    }, { everyMs: 1 });
    await until("the last row", () => source.lines.at(-1)?.endsWith(`:${count}}`) || undefined);
    const rows = source.lines.slice(source.lines.lastIndexOf("truncate keyless {}") + 1);
    assert.deepEqual([rows.length, new Set(rows.map((it) => it.split(" ")[2])).size], [
      count,
      count,
    ]);
  });

  const testLargeTransaction = async (table: string) => {
    const source = await start(table);
    await run(`insert into ${table} select n, repeat('x', 40) from ${series(50_000)}`);
    source.onRecords = () => void source.stop();
    await source.read().catch(() => {});
    const first = source.lines;
    source.onRecords = () => {};
    assert(first.length > 0 && first.length < 50_000, `${first.length}`);
    const all = [...first, ...await source.read()];
    assert.deepEqual([new Set(all).size, all.length < 51_000], [50_000, true]);
    return source;
  };
  await t.step(
    "a transaction continues in its middle",
    async () => void await testLargeTransaction("large"),
  );

  await t.step("a compressed transaction arrives", async () => {
    const source = await start("packed");
    const setting = isMysql ? "binlog_transaction_compression" : "global log_bin_compress";
    await run(
      `set ${setting} = 1; insert into packed values (1, repeat('a', 999)); set ${setting} = 0`,
    );
    assert.deepEqual(await source.read(), [`insert packed {"id":1,"v":"${"a".repeat(999)}"}`]);
  });

  await t.step("an event that cannot be decoded blocks the source before it", async () => {
    const settings = ["binlog_row_image = 'MINIMAL'", "binlog_format = 'STATEMENT'"];
    if (isMysql) settings.push("binlog_row_value_options = 'PARTIAL_JSON'");
    for (const [i, setting] of settings.entries()) {
      const source = await start(`bad${i}`, "id int primary key, n int, j json");
      await run(`insert into bad${i} values (1, 1, json_array(1, repeat('x', 99)));
        set ${setting}; update bad${i} set j = json_set(j, '$[0]', 2)`);
      await run(`insert into bad${i} (id) values (2)`);
      for (const count of [1, 0]) {
        await assert.rejects(
          source.read(),
          new RegExp(`bad${i} .*set ${setting.split(" ")[0]} to .*offsets delete`),
        );
        assert.equal(source.lines.length, count);
      }
    }
  });

  await t.step("an XA transaction arrives with its commit, also after a restart", async () => {
    const source = await start("xa");
    const prepare = (id: number) =>
      run(
        `xa start 'x${id}'; insert into xa values (${id}, 'a'); xa end 'x${id}'; xa prepare 'x${id}'`,
      );
    // MariaDB releases it when the session has ended.
    const finish = (statement: string) =>
      until(statement, () => run(statement).catch(() => undefined), { everyMs: 20 });
    await prepare(1);
    await prepare(2);
    await run("xa start 'y'; insert into xa values (3, 'a'); xa end 'y'; xa commit 'y' one phase");
    assert.deepEqual(await source.read(), ['insert xa {"id":3,"v":"a"}']);
    await prepare(4);
    const late = [true, false].map((snapshot) => openChanges(url, ["xa"], { snapshot }));
    assert.deepEqual(await late[0]!.read(), ['read xa {"id":3,"v":"a"}']);
    assert.deepEqual(await late[1]!.read(), []);
    await finish("xa rollback 'x1'");
    await finish("xa commit 'x2'");
    assert.deepEqual(await source.read(), ['insert xa {"id":2,"v":"a"}']);
    await finish("xa commit 'x4'");
    assert.deepEqual(await source.read(), ['insert xa {"id":4,"v":"a"}']);
    // These have not seen the rows of the transaction, and stay before its commit.
    for (const it of [...late, ...late]) {
      await assert.rejects(it.read(), /xa.* commits an XA transaction .*offsets delete/);
      assert.deepEqual(it.lines, []);
    }
  });

  await t.step("a wrong setting and a missing privilege name their statement", async () => {
    const source = await start("refused");
    for (
      const [name, value] of [["binlog_row_metadata", "MINIMAL"], ["binlog_format", "MIXED"], [
        "binlog_row_image",
        "NOBLOB",
      ]]
    ) {
      await run(`set global ${name} = '${value}'`);
      const message = await source.read().then(String, (error: Error) => error.message);
      await run(
        new RegExp(`run \`(set \\w+ ${name} = '\\w+')\``).exec(message)![1]!.replace(
          "persist",
          "global",
        ),
      );
    }
    await run(
      "drop user if exists reader@'127.0.0.1'; create user reader@'127.0.0.1'; grant select on changes.hard to reader@'127.0.0.1'",
    );
    const limited = openChanges(server.urlOf("changes", "reader"), ["refused"]);
    for (const grant of [/run `(grant replication .*)`$/, /run `(grant select .*)`$/]) {
      await run(
        grant.exec(await limited.read().then(String, (error: Error) => error.message))![1]!,
      );
    }
    await run("insert into refused values (1, 'a')");
    assert.deepEqual(await limited.read(), ['read refused {"id":1,"v":"a"}']);
  });

  await t.step(
    "the position moves on while the tables are quiet; a purged change blocks",
    async () => {
      const [quiet, behind] = [await start("quiet"), await start("behind")];
      const purge = async () => {
        const newest = (await run("flush binary logs; show binary logs")).at(-1)!.split(",")[0];
        await until(
          "the purge",
          async () =>
            (await run(`purge binary logs to '${newest}'; show binary logs`)).length === 1 ||
            undefined,
          { everyMs: 100 },
        );
      };
      await run("insert into behind values (1, 'a'); flush binary logs");
      const lsn = () => POSITION_FORMAT.decode(quiet.committed!.position)!.lsn >> 32n;
      const before = lsn();
      quiet.start();
      await until("the next file", () => lsn() > before || undefined);
      await quiet.stop();
      await purge();
      await run("insert into quiet values (1, 'a')");
      assert.deepEqual(await quiet.read(), ['insert quiet {"id":1,"v":"a"}']);
      await assert.rejects(
        behind.read(),
        /no longer has the changes.*binlog_expire_logs_seconds.*offsets delete/,
      );
      behind.committed = undefined;
      assert.deepEqual(await behind.read(), ['read behind {"id":1,"v":"a"}']);
      await run("insert into behind values (2, 'b')");
      assert.deepEqual(await behind.read(), ['insert behind {"id":2,"v":"b"}']);
    },
  );

  await t.step("a log that was replaced blocks, also before the first change", async () => {
    // The session's time becomes that of the file. An older backup has the same file, but shorter.
    for (const [table, time] of [["rewritten", 2e9], ["shortened", 1e9]] as const) {
      const files = await run("set timestamp = 1e9; flush binary logs; show binary logs");
      const file = Number(/\.(\d+),/.exec(files.at(-1)!)![1]);
      const source = await start(table);
      assert.deepEqual(await source.read(), []);
      const [gtids] = await run(
        `select @@global.${isMysql ? "gtid_executed" : "gtid_binlog_state"}`,
      );
      await run(
        `set timestamp = ${time}; reset ${isMysql ? "binary logs and gtids" : "master"} to ${file};
        set global ${isMysql ? "gtid_purged" : "gtid_binlog_state"} = '${gtids}'`,
      );
      if (table === "shortened") await run("flush binary logs");
      await run(`insert into ${table} values (1, repeat('x', 9999))`);
      await assert.rejects(source.read(), /server lacks transactions that were read/);
    }
  });

  if (!isMysql) return;
  await t.step("without GTIDs, a transaction continues in its middle too", async () => {
    const setModes = (...modes: string[]) =>
      run(modes.map((it) => `set global gtid_mode = ${it}`).join(";"));
    await setModes("on_permissive", "off_permissive", "off");
    const source = await testLargeTransaction("anonymous").finally(() =>
      setModes("off_permissive", "on_permissive", "on")
    );
    await run("insert into anonymous values (0, '')");
    assert.equal((await source.read()).length, 1);
    assert(POSITION_FORMAT.decode(source.committed!.position)?.gtids);
    assert.deepEqual(source.status.warnings, []);
  });

  await t.step("a GTID with a tag gets a warning, and the changes continue", async () => {
    const source = await start("tagged");
    assert.deepEqual(source.status.warnings, []);
    const [gtids] = await run("select @@global.gtid_executed");
    await run("set gtid_next = 'automatic:tag'; insert into tagged values (1, 'a')");
    for (const it of [source, openChanges(url, ["tagged"])]) {
      assert.equal((await it.read()).length, 1);
      assert.match(it.status.warnings.join(), /no GTIDs.* tag.* failover/);
    }
    await run(`reset binary logs and gtids; set global gtid_purged = '${gtids}'`);
  });
}

export async function testFailover(server: TestMysql): Promise<void> {
  const isMysql = server.flavor === "MySQL";
  await server.run("create table f (id int primary key)");
  const anonymous = openChanges(server.url, ["f"]);
  if (isMysql) {
    // The restart for the copy turns them on again.
    const modes = ["on_permissive", "off_permissive", "off"];
    await server.run(modes.map((it) => `set global gtid_mode = ${it}`).join(";"));
    await anonymous.read();
  }
  await using replica = await server.copy();
  if (isMysql) {
    anonymous.options = { ...anonymous.options, url: replica.url };
    await assert.rejects(anonymous.read(), /another server.*offsets delete/);
  }
  const hosts = `mysql://root@127.0.0.1:${server.port},127.0.0.1:${replica.port}/test`;
  const [source, ahead] = [openChanges(hosts, ["f"]), openChanges(hosts, ["f"])];
  await replica.run(
    isMysql
      ? `flush binary logs; change replication source to source_host = '127.0.0.1', source_port = ${server.port},
         source_user = 'root', source_auto_position = 1; start replica`
      : `flush binary logs; set global gtid_slave_pos = @@gtid_binlog_pos; change master to master_host = '127.0.0.1',
         master_port = ${server.port}, master_user = 'root', master_use_gtid = slave_pos; start replica`,
  );
  await server.run("insert into f values (1)");
  assert.deepEqual(await source.read(), ['read f {"id":1}']);
  await server.run("insert into f values (2)");
  assert.deepEqual(await source.read(), ['insert f {"id":2}']);
  const prepared = openChanges(hosts, ["f"]);
  await prepared.read();
  await server.run("xa start 'f'; insert into f values (6); xa end 'f'; xa prepare 'f'");
  assert.deepEqual(await prepared.read(), []);
  await server.run("insert into f values (3)");
  await until(
    "the replica",
    async () => (await replica.run("select * from f")).length === 3 || undefined,
    { everyMs: 50 },
  );
  await replica.run("stop replica");
  await server.run("insert into f values (4)");
  await ahead.read();
  await server.stop();
  await assert.rejects(ahead.read(), /server lacks transactions that were read/);
  await replica.run("insert into f values (5)");
  assert.deepEqual(await source.read(), ['insert f {"id":3}', 'insert f {"id":5}']);
  await assert.rejects(ahead.read(), /server lacks transactions that were read/);
  await replica.run("xa commit 'f'");
  assert.deepEqual(await source.read(), ['insert f {"id":6}']);
  // Only the log of the old server had the rows before the position of this one.
  await assert.rejects(prepared.read(), /commits an XA transaction .*offsets delete/);
  assert.deepEqual(prepared.lines, ['insert f {"id":3}', 'insert f {"id":5}']);
}
