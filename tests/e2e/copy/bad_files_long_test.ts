import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { gzipSync } from "node:zlib";
import { copy, jobFolder, once, writeManifest } from "../../support/jobs.ts";
import { openTarget } from "./postgres_target.ts";

const many = Array.from({ length: 60_000 }, (_, i) => `${i + 10},name ${i}\n`).join("");

Deno.test("a bad file leaves no row and stops no other, and the next run tries it again", async () => {
  await using target = await openTarget();
  await using folder = await jobFolder();
  const write = (name: string, content: string | Uint8Array) =>
    Deno.writeFile(join(folder.path, name), Buffer.from(content));
  const bad = {
    "0.csv": "Error 503\nPlease try again later\n",
    "b.csv": "<html><body>expired</body></html>\n",
    "c.csv.gz": gzipSync(`id,name\n${many}`).subarray(0, -2_000),
    "d.csv": "",
    "d.csv.gz": gzipSync(""),
  };
  const files = { "a.csv": "id,name\n1,a\n", ...bad, "e.csv": "id,name\n5,e\n" };
  for (const [name, content] of Object.entries(files)) await write(name, content);
  const args = ["*.csv*", target.location, "--into", "t", "--data-dir", "state", "-o", "json"];
  const first = await copy(folder.path, args);
  assert.equal(first.code, 1, first.err);
  const failed = JSON.parse(first.out).loads.filter((it: { reason?: string }) => it.reason);
  assert.deepEqual(
    failed.map((it: { name: string }) => it.name.split("/").at(-1)),
    Object.keys(bad),
  );
  assert.deepEqual(await target.run("select id from t order by 1"), ["1", "5"]);

  for (const name of ["0.csv", "d.csv.gz"]) await Deno.remove(join(folder.path, name));
  await write("b.csv", "id,name\n2,b\n");
  await write("c.csv.gz", gzipSync("id,name\n3,c\n"));
  await write("d.csv", "id,name\n");
  const second = await copy(folder.path, args);
  assert.equal(second.code, 0, second.err);
  assert.deepEqual(await target.run("select id from t order by 1"), ["1", "2", "3", "5"]);
});

Deno.test("a dry run of once says how many rows it would delete, and writes nothing", async () => {
  await using target = await openTarget();
  await using folder = await jobFolder({ "a.csv": "id\n1\n" });
  await target.run("create table t as select generate_series(1, 5) as id");
  await writeManifest(
    folder.path,
    `source: { file: a.csv }, sink: { postgres: { url: "${target.location}", table: t, replace: true } }`,
  );
  const { code, out, err } = await once(folder.path, ["--dry-run"]);
  assert.equal(code, 0, err);
  assert.match(out, /^replace t, which deletes 5 rows\n/);
  assert.deepEqual(await target.run("select count(*) from t"), ["5"]);
  await Deno.writeTextFile(join(folder.path, "a.csv"), "<html><body>expired</body></html>\n");
  assert.equal((await once(folder.path, ["--dry-run"])).code, 1);
});
