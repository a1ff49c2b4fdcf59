// The data directories of nightly copies whose last run has failed, with their inputs and their target.

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { Program } from "../../scripts/program.ts";
import { MockS3 } from "../support/s3/mock.ts";
import { openFolder } from "./released_jobs.ts";

/** In the folder of a release. Those before 0.6.0 have none. */
export const NIGHTS_ARCHIVE = "nights.tar.gz";

const UPLOADED_MS = Date.parse("2026-03-01");

function openNights(program: Program, s3: MockS3) {
  const folder = openFolder(program);
  const copies = {
    plain: "in/* lake.db",
    keyed: "in/* lake.db --key id",
    objects: `s3://lake/in/ lake.db --read endpoint=${s3.options.endpoint}`,
    items: "shop.db lake.db --table items --cursor id --key id",
  };
  return {
    ...folder,
    tables: Object.keys(copies),
    upload: (id: number, name = `${id}.csv`) => s3.put(`in/${name}`, `id\n${id}\n`, UPLOADED_MS),
    async copyAll(code: number) {
      for (const [name, args] of Object.entries(copies)) {
        await folder.expect(
          code,
          `copy ${args} --into ${name} --data-dir ${name} --timeout ${code ? "2s" : "1m"}`,
        );
      }
    },
  };
}

/** Row 2 of each copy is read, but not written. */
export async function fillNights(program: Program): Promise<void> {
  await using s3 = new MockS3();
  const { path, shop, lake, addFile, upload, tables, copyAll } = openNights(program, s3);
  const add = async (id: number) => {
    upload(id);
    await addFile(`${id}.csv`, `${id},25.03.2026\n`);
    await shop(`insert into items values (${id})`);
  };
  await Deno.mkdir(path("in"));
  await shop("create table items (id int)");
  await add(1);
  await copyAll(0);
  for (const it of tables) {
    await lake(`create trigger no_${it} before insert on ${it} begin delete from absent; end`);
  }
  await add(2);
  await copyAll(1);
  for (const it of tables) await lake(`drop trigger no_${it}`);
}

export async function checkNights(program: Program): Promise<void> {
  await using s3 = new MockS3();
  const { path, shop, lake, upload, tables, copyAll } = openNights(program, s3);
  for (const id of [1, 2, 3]) upload(id);
  upload(1, "copy.csv");
  await Deno.writeFile(path("in/1.csv.gz"), gzipSync("id,day\n1,25.03.2026\n3,03.04.2026\n"));
  await Deno.remove(path("in/1.csv"));
  await Deno.rename(path("in/2.csv"), path("in/renamed.csv"));
  await shop("insert into items values (3); alter table items add tier text default 'basic'");
  await copyAll(0);
  await copyAll(0);
  for (const it of tables) {
    assert.deepEqual(await lake(`select id from ${it} order by id`), ["1", "2", "3"], it);
  }
  assert.deepEqual(await lake("select day from plain where id = 3"), ["2026-04-03"]);
  assert.deepEqual(await lake("select distinct tier from items"), ["basic"]);
  assert.deepEqual(s3.requests.filter(({ url }) => url.includes("/1.csv")), []);
}
