// Every SQL step logs in with `username`, `password` and `tls`, on a server that requires all three.

import assert from "node:assert/strict";
import postgres from "postgres";
import { findStep, openSource, openStep } from "../../../lib/engine/catalog/mod.ts";
import {
  call,
  readAll,
  record,
  SourceRun,
  testContext,
  withFolder,
} from "../../../lib/steps/fixtures_test.ts";
import { type CertificatePaths, TestAuthority } from "../../support/certificates.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { until } from "../../support/until.ts";

const PASSWORD = "p+a/s:s%41@word";

/** The certificate of the server has the name `db.test`. */
async function writeCertificates(folder: string): Promise<CertificatePaths> {
  const authority = await TestAuthority.create(folder);
  await authority.client("client");
  await TestAuthority.create(`${folder}/other`);
  return await authority.node("db.test");
}

async function checkSteps(name: string, url: string, folder: string): Promise<void> {
  const context = testContext({ folder, env: { GOOD: PASSWORD, BAD: "wrong password" } });
  const pair = { cert: { file: `${folder}/client.crt` }, key: { file: `${folder}/client.key` } };
  const tls = { ...pair, ca: { file: `${folder}/ca.crt` }, serverName: "db.test" };
  const login = { url, username: "me@shop", password: { env: "GOOD" }, tls };
  const table = { ...login, table: "t" };
  const send = (role: "sink" | "transform", step: string, options: object): Promise<string[]> => {
    const open = openStep(findStep(role, step)!, options, context);
    return call(open, [record({ id: 1 })]).finally(() => open.close());
  };
  const write = (options: object): Promise<string[]> =>
    send("sink", name, { ...table, key: "id", ...options });

  assert.deepEqual(await write({}), ["done"]);
  assert.deepEqual(await write({ tls: { ...pair, insecure: true } }), ["done"]);
  await assert.rejects(write({ password: { env: "BAD" } }), /authentication failed|Access denied/);
  await assert.rejects(write({ tls: true }), /set tls.ca/);
  await assert.rejects(
    write({ tls: { ...tls, ca: { file: `${folder}/other/ca.crt` } } }),
    /tls.ca/,
  );
  await assert.rejects(write({ tls: { ...tls, serverName: "other.test" } }), /tls.serverName/);

  const lookup = { [name]: table, column: "id", key: "id", into: "row" };
  assert.deepEqual(await send("transform", "lookup", lookup), ['{"id":1,"row":{"id":1}}']);
  const source = findStep("source", name)!;
  assert.equal((await readAll(source, { ...table, follow: false }, context)).length, 1);
  const changes = findStep("source", `${name}_changes`)!;
  const run = new SourceRun(openSource(changes, { ...login, tables: ["t"] }, context));
  await until("the first row", () => run.records.length > 0 || run.error !== undefined);
  await run.stop();
  assert.equal(run.error, undefined);
}

Deno.test("the login options of PostgreSQL replace those of the URL", () =>
  withFolder(async (folder) => {
    await using server = await TestPostgres.start("server", {
      tls: await writeCertificates(folder),
      hba: "host all postgres all trust\nhostssl all all all scram-sha-256 clientcert=verify-ca\n",
      settings: ["wal_level = logical"],
    });
    const sql = postgres(server.url);
    await sql.unsafe(`create user "me@shop" superuser password '${PASSWORD}';
      create table t (id serial primary key)`).finally(() => sql.end());
    const url = `postgres://nobody@127.0.0.1:${server.port}/postgres?sslmode=disable`;
    await checkSteps("postgres", url, folder);
  }));

Deno.test("the login options of MySQL replace those of the URL", () =>
  withFolder(async (folder) => {
    const files = Object.entries(await writeCertificates(folder));
    const flags = files.map(([name, path]) => `--ssl-${name}=${path}`);
    await using server = await TestMysql.start("MariaDB", flags);
    await server.run(`create user 'me@shop' identified by '${PASSWORD}' require x509;
      grant all on *.* to 'me@shop'; create table t (id int auto_increment primary key)`);
    await checkSteps("mysql", `mysql://127.0.0.1:${server.port}/test?ssl-mode=disabled`, folder);
  }));
