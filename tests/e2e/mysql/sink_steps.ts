import assert from "node:assert/strict";
import { join } from "@std/path";
import { call, record, testContext, withSink } from "../../../lib/steps/fixtures_test.ts";
import { openStep } from "../../../lib/engine/catalog/open_step.ts";
import { MYSQL_SINK } from "../../../lib/connectors/mysql/sink.ts";
import { testChanges } from "../../../lib/databases/sql/changes_steps_test.ts";
import { testRefusals } from "../../../lib/databases/sql/refusals/refusals_steps_test.ts";
import { testValues } from "../../../lib/databases/sql/values_steps_test.ts";
import { run as runTool } from "../../support/commands.ts";
import type { TestMysql } from "../../support/mysql/start.ts";

/** From OpenSSL 3.2 on, version 1 needs a flag. */
const WRITE_VERSION_1 =
  `cd "$0" && openssl req -config /dev/null -new -key server-key.pem -subj /CN=old \
-CA ca.pem -CAkey ca-key.pem -out server-cert.pem $(openssl req -help 2>&1 | grep -o -m1 -- -x509v1)`;

export async function testSink(t: Deno.TestContext, server: TestMysql): Promise<void> {
  await server.run("create database sink character set latin1");
  await using session = await server.connect("sink");
  const { run } = session;
  const [url, context] = [server.urlOf("sink"), testContext({ folder: server.dir })];
  const reset = (columns: string) => run(`drop table if exists t; create table t (${columns})`);
  const write = async (payloads: readonly unknown[], options: object = {}) => {
    const sink = openStep(MYSQL_SINK, { url, table: "t", key: ["id"], ...options }, context);
    return await call(sink, payloads.map((it) => record(it))).finally(() => sink.close());
  };
  const writeAll = async (payloads: readonly unknown[], options: object = {}) =>
    assert.deepEqual(await write(payloads, options), payloads.map(() => "done"));
  const rows = (list = "*") => run(`select ${list} from t order by id`);

  await t.step("an upsert never overwrites a row with another key", async () => {
    await reset("id int primary key, email varchar(20) unique, n int");
    const results = await write([{ id: 1, email: "a", n: 1 }, { id: 2, email: "a", n: 2 }, {
      id: 1,
      email: "a",
      n: 3,
    }]);
    assert.match(results.join("|"), /^done\|a row with another key .*\|done$/);
    assert.deepEqual(await rows(), ["1,a,3"]);
    await reset("id varchar(9) collate utf8mb4_general_ci primary key, n int");
    const keys = ["e", "E", "é", "e ", "f"];
    assert.deepEqual((await write(keys.map((id, n) => ({ id, n })))).map((it) => it === "done"), [
      true,
      false,
      false,
      false,
      true,
    ]);
    assert.deepEqual(await rows(), ["e,0", "f,4"]);
    await reset("id int, n int");
    await assert.rejects(
      write([{ id: 1 }]),
      /no unique index on its key; run `alter table `t` add unique/,
    );
  });

  await t.step("no value is changed, whatever the server's settings", async () => {
    await run("set global sql_mode = '', global time_zone = '-05:00'");
    const cases: Record<string, [stored: Record<string, string>, refused: string[]]> = {
      "text character set utf8mb4": [{
        '"a😀b"': "a😀b",
        '"\\\\\'?\\u0000"': "\\'?\0",
        "1.10": "1.10",
      }, ['"\\ud800"']],
      "text character set utf8mb3": [{ '"ä"': "ä" }, ['"a😀b"']],
      "varchar(5)": [{ '"€"': "€" }, ['"abcdefghijklmnopqrst"', '"abcde  "', '"ő"']],
      "char(5)": [{ '"a"': "a" }, ['"a "']],
      "int": [{ "3.0": "3", '"7"': "7", true: "1" }, ["1.5", '"1x"', '" "', "3e9"]],
      "bigint unsigned": [{ "18446744073709551615": "18446744073709551615" }, [
        "-1",
        "18446744073709551616",
      ]],
      "decimal(5,2)": [{ "1.5": "1.50", "1e-2": "0.01" }, ["1.005", "1000"]],
      "float": [{ "0.1": "0.1" }, ["3.14159265358979", "1e39", '"NaN"']],
      "double": [{ "0.30000000000000004": "0.30000000000000004" }, ["9007199254740993", "1e-400"]],
      "year": [{ "2026": "2026" }, ["26", "1900"]],
      "date": [{ '"0000-00-00"': "0000-00-00", '"2026-03-01T00:00Z"': "2026-03-01" }, [
        '"2026-03-01T12:00"',
        '"2026-02-30"',
        "20260301",
      ]],
      "datetime": [{ '"2026-03-01T12:00:00.000+02:00"': "2026-03-01 10:00:00" }, [
        '"2026-03-01T12:00:00.6Z"',
        '"now"',
      ]],
      "timestamp(6) null": [{ '"2026-03-01T12:00:00.123456Z"': "2026-03-01 12:00:00.123456" }, [
        '"1960-01-01T00:00Z"',
      ]],
      "time": [{ '"-838:59:59"': "-838:59:59" }, ['"839:00:00"', '"1:00:00.5"']],
      "enum('a', 'b''c')": [{ '"b\'c"': "b'c" }, ["1", '"A"']],
      "binary(2)": [{ '"\\\\x4142"': "AB", '"cd"': "cd" }, ['"a"']],
      "json": [
        { '{"a": 18446744073709551615}': '{"a": 18446744073709551615}' },
        server.flavor === "MySQL" ? ["[0.12345678901234567891]"] : [],
      ],
    };
    await run("set time_zone = '+00:00'");
    for (const [type, [stored, refused]] of Object.entries(cases)) {
      await reset(`id int primary key, v ${type}`);
      const values = [...refused, ...Object.keys(stored)];
      const results = await write(values.map((v, id) => `{"id":${id},"v":${v}}`));
      assert.deepEqual(
        results.map((it) => it === "done"),
        values.map((it) => it in stored),
        `${type}: ${results}`,
      );
      for (const error of results.slice(0, refused.length)) assert.match(error, /["'`]v["'`]/);
      assert.deepEqual(await rows("concat(v)"), Object.values(stored), type);
    }
    await run("set global sql_mode = default, global time_zone = default");
  });

  await t.step("fields that a record lacks keep their value", async () => {
    await reset(
      "id int auto_increment primary key, name text not null, N int check (n > 0), d int as (n * 2)",
    );
    const results = await write([{ id: 0, name: "a" }, { id: "0", n: 4, d: 1 }, { id: 2, n: 1 }, {
      id: 0,
      n: -1,
    }, { id: 3, name: "c" }]);
    assert.deepEqual(results.map((it) => it === "done"), [true, true, false, false, true]);
    assert.deepEqual(await rows(), ["0,a,4,8", "3,c,,"]);
  });

  await t.step("without a key, a refused batch leaves no row behind", async () => {
    await reset("id int, v varchar(1)");
    await write([{ id: 1 }, { id: 2, v: "too long" }, { id: 3, v: "c" }], { key: [] });
    assert.deepEqual(await rows(), ["1,", "3,c"]);
    await run("alter table t engine = MyISAM");
    await assert.rejects(write([{ id: 1 }], { key: [] }), /has no transactions.*engine = InnoDB/);
  });

  await t.step("create makes tables and columns whose names stay names", async () => {
    await run("drop table t");
    const first = { id: "a", "n`); --": 1.5, at: "2026-03-01T12:00:00+02:00", j: { a: 1 } };
    await writeAll([first, { id: "A", ok: true, s: "😀" }, { id: "a " }], { create: true });
    assert.deepEqual(await rows("id, `n``); --` = 1.5, at, j + 0 is not null, ok, s"), [
      "A,,,0,1,😀",
      "a,1,2026-03-01 10:00:00.000000,1,,",
      "a ,,,0,,",
    ]);
    await run("alter table t rename column s to renamed");
    await assert.rejects(write([{ id: "b", s: "x" }], { create: true }), /renamed or dropped/);
    await assert.rejects(write([{ id: "b", other: 1 }]), /has no column "other"/);
  });

  await t.step("the value of an expression is one name", async () => {
    const names = ["x`; drop table t; --", "mysql.user", "😀", "n".repeat(65)];
    const results = await write(names.map((t) => ({ t })), {
      table: "${record.json.t}",
      key: [],
      create: true,
    });
    assert.deepEqual(results.map((it) => it === "done"), [true, false, false, false]);
    assert.deepEqual(await run("select t from `x``; drop table t; --`"), names.slice(0, 1));
  });

  await t.step("a refused login and an untrusted server are named", async () => {
    await reset("id int primary key");
    await assert.rejects(
      write([{ id: 1 }], { url: server.urlOf("sink", "unknown") }),
      /Access denied/,
    );
    await writeAll([{ id: 1 }], { url: `${url}?socket=${server.dir}/socket` });
    if (server.flavor === "MariaDB") {
      return await assert.rejects(
        write([{ id: 1 }], { url: `${url}?ssl-mode=required` }),
        /secure connection/,
      );
    }
    await Deno.copyFile(join(server.dir, "data/ca.pem"), join(server.dir, "ca.pem"));
    const trusted = `${url}?ssl-ca=${server.dir}/ca.pem`;
    await writeAll([{ id: 1 }], { url: trusted });
    await assert.rejects(write([{ id: 1 }], { url: `${url}?ssl-mode=verify_ca` }), /set ssl-ca to/);
    await assert.rejects(
      write([{ id: 1 }], { url: `${trusted}&ssl-mode=VERIFY_IDENTITY` }),
      /for another name|does not match certificate|NotValidForName/,
    );
    const path = join(server.dir, "data/server-cert.pem");
    const genuine = await Deno.readTextFile(path);
    await runTool("sh", "-c", WRITE_VERSION_1, join(server.dir, "data"));
    await server.run("alter instance reload tls");
    try {
      await assert.rejects(
        write([{ id: 1 }], { url: trusted }),
        /ssl-ca does not prove the identity .* set ssl-mode=required in the URL/,
      );
      await writeAll([{ id: 1 }], { url: `${trusted}&ssl-mode=required` });
    } finally {
      await Deno.writeTextFile(path, genuine);
      await server.run("alter instance reload tls");
    }
  });

  await testValues(t, { kind: MYSQL_SINK, options: { url }, run });
  await testRefusals(t, { kind: MYSQL_SINK, options: { url }, run });
  await testChanges(t, {
    run: async (statement) => (await run(statement)).map((row) => row.replaceAll(/\.0{30}/g, "")),
    testsNames: false,
    withSink: (options, body) => withSink(MYSQL_SINK, { url, ...options }, context, body),
  });
}
