// Django with Wagtail moves to PostgreSQL while it writes. Its own migrations make the schema.
//
// CASE=SQLite selects a source.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { type Flavor, FLAVORS, TestMysql } from "../../support/mysql/start.ts";
import { runProgram } from "../../support/nodes.ts";
import type { TestPostgres } from "../../support/postgres/start.ts";
import { Application } from "./application.ts";
import { administer, createSource, Move, outputOf, startTarget, urlOf } from "./guide.ts";

const SOURCES = ["SQLite", ...FLAVORS] as const;
/** The tables and columns of the search index differ by database, and `update_index` fills it again. */
const SEARCH_INDEX = "wagtailsearch_*";

/** Copies a database on which the migrations have run, since they take long. */
async function createTarget(server: TestPostgres, name: string): Promise<string> {
  await administer(server, `create database ${name} owner shop template migrated`);
  return urlOf(server, "shop", name);
}

/** Django stores times in UTC without a zone in SQLite and MySQL, and the target server is in another zone. */
function inUtc(url: string): string {
  return `${url}?TimeZone=UTC`;
}

function mirrorWith(targetRows: string, more: object = {}): object {
  const sink = { url: { env: "TO" }, table: "${record.metadata.table}", deletes: true, ...more };
  return {
    source: { mysql_changes: { url: { env: "FROM" }, exclude: [SEARCH_INDEX], targetRows } },
    sink: { postgres: sink },
  };
}

/** Starts with the manifest of the guide, and adds what `describe` asks for. */
async function moveFromMysql(site: Application, flavor: Flavor, to: string): Promise<void> {
  await using source = await TestMysql.start(flavor);
  await createSource(source);
  const from = source.urlOf("shop");
  await site.manage(from, "install");
  await using writer = site.startWriter(from);
  await writer.advance();

  await using move = await Move.start(site.folder, {
    FROM: source.urlOf("shop", "conveyor"),
    TO: inUtc(to),
  });
  await move.apply(mirrorWith("refuse"));
  await move.waitForBlock(
    /rows from before the mirror in tables .*auth_group.*targetRows: replace/,
  );
  await move.apply(mirrorWith("replace"));
  await move.waitForBlock(/duration.*microseconds/);
  await move.apply(mirrorWith("replace", { convert: { "app_task.duration": "microseconds" } }));
  await move.waitForFirstRead();
  await writer.advance();
  const accepted = ["--accept", `table shop.${SEARCH_INDEX}`];
  await move.run("cutover move --prepare --strict --incremental", ...accepted);
  await writer.advance();
  await writer.stop();
  await move.run("cutover move --strict --incremental", ...accepted);
  await move.run("delete pipeline move");
  await site.assertSameRows(from, to);
}

async function moveFromSqlite(site: Application, to: string): Promise<void> {
  const from = join(site.folder, "app.sqlite3");
  await site.manage(from, "install");
  const flags = [
    "--replace",
    "--exclude",
    SEARCH_INDEX,
    "--convert",
    "app_task.duration=microseconds",
  ];
  const args = ["copy", from, "env:TO", ...flags];
  const copy = async () =>
    outputOf(args.join(" "), await runProgram(args, { env: { TO: inUtc(to) } }));
  await using writer = site.startWriter(from);
  await writer.advance();
  await copy();
  await writer.advance();
  await writer.stop();
  await copy();
  await site.assertSameRows(from, to);
}

Deno.test("Wagtail does after a move all that it does on a new PostgreSQL", async (t) => {
  await using server = await startTarget();
  await administer(
    server,
    "create role shop login",
    "create database migrated owner shop",
    "grant set on parameter session_replication_role to shop",
  );
  await using fresh = await Application.create("cms");
  await fresh.manage(urlOf(server, "shop", "migrated"), "migrate");
  const freshUrl = await createTarget(server, "fresh");
  await fresh.manage(freshUrl, "install");
  const actions = await fresh.act(freshUrl);

  for (const source of SOURCES.filter((it) => new RegExp(Deno.env.get("CASE") ?? "").test(it))) {
    await t.step(`from ${source}`, async () => {
      await using site = await Application.create("cms");
      const to = await createTarget(server, source.toLowerCase());
      await (source === "SQLite" ? moveFromSqlite(site, to) : moveFromMysql(site, source, to));
      await site.manage(to, "update_index");
      assert.deepEqual(await site.act(to), actions);
    });
  }
});
