// Wagtail is upgraded through its real migrations, while editors publish, move and delete. Each night, one command syncs it.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder } from "../../support/jobs.ts";
import { TestMysql } from "../../support/mysql/start.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { createDatabase } from "../../support/shared_servers.ts";
import { WAGTAIL_RELEASES } from "./upgrades/releases.ts";

const NIGHTS = [0, 0, 0, 1, 2, 2, 3, 4, 5, 5].map((it) => WAGTAIL_RELEASES[it]![0]);

async function runPython(script: string, args: string[], env: Record<string, string>) {
  const { success, stdout, stderr } = await new Deno.Command(
    toolPath("wagtail-releases/bin/python"),
    {
      args: ["-B", join(import.meta.dirname!, "upgrades", script), ...args],
      env,
    },
  ).output();
  assert.ok(success, new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

Deno.test("each night of Wagtail's upgrades is equal in PostgreSQL, MariaDB, SQLite and Parquet", async (t) => {
  await needs("wagtail-releases");
  await using folder = await jobFolder();
  await using site = await createDatabase();
  await using reports = await createDatabase();
  await using mariadb = await TestMysql.start("MariaDB");
  const targets = [
    reports.url,
    mariadb.url,
    join(folder.path, "site.db"),
    join(folder.path, "lake/"),
  ];
  for (const [night, release] of NIGHTS.entries()) {
    await t.step(`night ${night}, with Wagtail ${release}`, async () => {
      const PYTHONPATH = toolPath(`wagtail-releases/${release}`);
      await runPython("day.py", [`${night}`], { DATABASE_URL: site.url, PYTHONPATH });
      for (const target of targets) {
        const { code, err } = await copy(folder.path, [site.url, target, "--sync"]);
        assert.equal(code, 0, err);
      }
      assert.match(await runPython("compare.py", [site.url, ...targets], {}), /^[45]\d tables\n$/);
    });
  }
  for (const target of targets.slice(0, 2)) {
    assert.match(
      (await copy(folder.path, [site.url, target, "--sync"])).out,
      /^\d+ tables are equal\n/,
    );
  }
});
