// Procrastinate, with the tables of tenants beside it, moves from the installed PostgreSQL to 18 while it
// writes. `pg_dump` makes the schema.

import assert from "node:assert/strict";
import { runCommand } from "../../support/nodes.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { Application } from "./application.ts";
import { administer, Move, outputOf, POSTGRES_18, startTarget, urlOf, type Urls } from "./guide.ts";

const BEFORE_ROWS = `
pg_dump --schema-only --no-publications --no-subscriptions -Fc -f schema.dump "$FROM"
pg_restore -l schema.dump | grep -E '[0-9] (CONSTRAINT|INDEX) ' > keys.list
pg_restore -l schema.dump | grep -vE '[0-9] (CONSTRAINT|INDEX) ' > rest.list
pg_restore -1 -d "$TO" --section=pre-data schema.dump
pg_restore -1 -d "$TO" -L keys.list schema.dump`;
const AFTER_ROWS = `pg_restore -d "$TO" --section=post-data -L rest.list schema.dump`;
const OWNER = ["create role shop login", "create database shop owner shop"];

async function runScript(script: string, cwd: string, urls: Urls): Promise<string> {
  const env = { ...urls, PATH: `${POSTGRES_18}:${Deno.env.get("PATH")}` };
  return outputOf(script, await runCommand(["sh", "-ec", script], { cwd, env }));
}

/** Returns the dump without the lines that name the version of the server, or a random key. */
async function dumpSchema(url: string): Promise<string[]> {
  const { code, stdout, stderr } = await runCommand([
    `${POSTGRES_18}/pg_dump`,
    "--schema-only",
    url,
  ]);
  assert.equal(code, 0, stderr);
  return stdout.split("\n").filter((line) => !/^(-- Dumped from|\\(un)?restrict )/.test(line));
}

async function actOnNewDatabase(server: TestPostgres): Promise<string[]> {
  await using queue = await Application.create("jobs");
  await administer(server, "create database fresh owner shop");
  await queue.manage(urlOf(server, "shop", "fresh"), "install");
  return await queue.act(urlOf(server, "shop", "fresh"));
}

Deno.test("Procrastinate does after a move all that it does on a new PostgreSQL", async () => {
  await using queue = await Application.create("jobs");
  await using target = await startTarget();
  const settings = ["wal_level = logical", "timezone = 'America/Los_Angeles'"];
  await using source = await TestPostgres.start("server", { settings });
  await administer(
    source,
    ...OWNER,
    "create role conveyor login replication bypassrls in role shop",
  );
  await administer(
    target,
    ...OWNER,
    "create role conveyor login bypassrls in role shop",
    "grant set on parameter session_replication_role to conveyor",
  );
  const actions = await actOnNewDatabase(target);
  const from = urlOf(source, "shop", "shop");
  const to = urlOf(target, "shop", "shop");
  await queue.manage(from, "install");
  const schema = await dumpSchema(from);
  await using writer = queue.startWriter(from);
  await writer.advance();

  const urls = { FROM: urlOf(source, "conveyor", "shop"), TO: urlOf(target, "conveyor", "shop") };
  await runScript(BEFORE_ROWS, queue.folder, urls);
  await using move = await Move.start(queue.folder, urls);
  await move.apply({
    source: { postgres_changes: { url: { env: "FROM" }, targetRows: "refuse" } },
    sink: {
      postgres: {
        url: { env: "TO" },
        table: "${record.metadata.schema}.${record.metadata.table}",
        deletes: true,
      },
    },
  });
  await move.waitForFirstRead();
  await move.run("verify move");
  await writer.advance();
  await runScript(AFTER_ROWS, queue.folder, urls);
  await writer.advance();
  await move.run("cutover move --prepare --strict");
  await writer.advance();
  await writer.stop();
  await move.run("cutover move --strict");
  await move.run("delete pipeline move");

  assert.deepEqual(await dumpSchema(to), schema);
  await queue.assertSameRows(from, to);
  assert.deepEqual(await queue.act(to), actions);
});
