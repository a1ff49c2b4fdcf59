// Jobs and copies that the program of a release has started, and that this version continues.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { rowsOf, workbookOf } from "../../lib/formats/xlsx/fixtures_test.ts";
import {
  checkOut,
  RELEASE_0_3_0,
  RELEASE_0_4_0,
  RELEASE_0_5_0,
  RELEASE_0_6_0,
  RELEASE_0_7_0,
} from "../cluster/released_program.ts";
import { rows, writeManifest } from "../support/jobs.ts";
import { withTempDir } from "../support/nodes.ts";
import { MockS3, s3Error } from "../support/s3/mock.ts";
import { programIn, runIn } from "./release.ts";
import { openFolder } from "./released_jobs.ts";

type Folder = ReturnType<typeof openFolder>;

/** `old` and `now` run their programs in the same folder. */
type Cases = Readonly<Record<string, (old: Folder, now: Folder) => Promise<void>>>;

const ONCE = "once -f job.yaml --data-dir state";
const COPY = "copy in/*.csv lake.db --into t --data-dir state";
const IDS = "select id from t order by 1";
const DEAD_LETTERS = 3;

function testCases(name: string, commit: string, cases: Cases): void {
  Deno.test(name, (t) =>
    withTempDir(async (root) => {
      const { cwd: checkout } = await checkOut(join(root, "old"), commit);
      for (const [title, body] of Object.entries(cases)) {
        const dir = await Deno.makeTempDir({ dir: root });
        await Deno.mkdir(join(dir, "in"));
        await t.step(title, () =>
          body(openFolder(programIn(dir, checkout)), openFolder(programIn(dir))));
      }
    }));
}

/** Jobs with a data directory came with 0.3.0. Later releases have saved theirs in `JOBS_ARCHIVE`. */
for (const [release, commit] of [["0.3.0", RELEASE_0_3_0], ["0.4.0", RELEASE_0_4_0]] as const) {
  testCases(`jobs of ${release} continue`, commit, {
    async "a failed run is completed, and no row is repeated"(old, now) {
      const add = (id: number) => Deno.writeTextFile(now.path(`in/${id}.jsonl`), `{"id":${id}}\n`);
      await writeManifest(
        now.path("."),
        `source: { file: { path: "in/*.jsonl" } }, sink: { sqlite: { path: lake.db, table: t } }`,
      );
      await now.lake("create table t (id int)");
      await add(1);
      await old.expect(0, ONCE);
      await now.lake("create trigger broken before insert on t begin delete from absent; end");
      await add(2);
      await old.expect(1, `${ONCE} --timeout 3s`);
      await now.lake("drop trigger broken");
      await add(3);
      await now.expect(0, ONCE);
      await now.expect(0, ONCE);
      assert.deepEqual(await now.lake(IDS), ["1", "2", "3"]);
    },
  });
}

/** 0.5.0 finds the right header in each, and a new job refuses each. */
function doubtfulWorkbook(id: number): Uint8Array {
  return workbookOf({
    staff: rowsOf(["Staff", "Oslo"], ["name", "role", "team", "desk"], [`n${id}`, "a", "b", "c"]),
    sizes: rowsOf(["name", 38, 40], [`n${id}`, 5, 7]),
  });
}

testCases("jobs of 0.5.0 continue", RELEASE_0_5_0, {
  async "a workbook with a doubtful header is refused until an option decides"(old, now) {
    const add = (id: number) => Deno.writeFile(now.path("in/a.xlsx"), doubtfulWorkbook(id));
    await writeManifest(
      now.path("."),
      `source: { file: { path: "in/*.xlsx", detectTypes: true, tables: true } },
        sink: { sqlite: { path: lake.db, table: "\${record.metadata.table}", create: true } }`,
    );
    await add(1);
    await old.expect(0, ONCE);
    await add(2);
    assert.match(await now.expect(1, ONCE), /skipRows: 1/);
    assert.deepEqual(await now.lake("select name, desk from staff"), ["n1,c"]);
  },

  async "so is a CSV file"(old, now) {
    const add = (id: number) =>
      Deno.writeTextFile(now.path(`in/${id}.csv`), `name,38,40\nn${id},5,7\n`);
    await writeManifest(
      now.path("."),
      `source: { file: { path: "in/*.csv", detectTypes: true } },
        sink: { sqlite: { path: lake.db, table: t, create: true } }`,
    );
    await add(1);
    await old.expect(0, ONCE);
    await add(2);
    assert.match(await now.expect(1, ONCE), /header: true/);
    const manifest = await Deno.readTextFile(now.path("job.yaml"));
    await Deno.writeTextFile(
      now.path("job.yaml"),
      manifest.replace("detectTypes", "header: true, $&"),
    );
    await now.expect(0, ONCE);
    assert.deepEqual(await now.lake('select name, "40" from t'), ["n1,7", "n2,7"]);
  },
});

testCases("copies of 0.6.0 continue", RELEASE_0_6_0, {
  async "a target that was restored just before the upgrade catches up"(old, now) {
    await old.addFile("1.csv", "1,a\n");
    await old.addFile("2.csv", "2,a\n");
    await old.expect(0, COPY);
    await old.lake(`vacuum into '${old.path("backup.db")}'`);
    await old.addFile("2.csv", "2,a\n3,a\n");
    await old.addFile("4.csv", "4,a\n");
    await old.expect(0, COPY);
    await Deno.rename(now.path("backup.db"), now.path("lake.db"));
    assert.deepEqual(await now.lake(IDS), ["1", "2"]);
    await now.addFile("5.csv", "5,a\n");
    assert.match(await now.expect(4, COPY), /lacks the last run/);
    await now.expect(0, COPY);
    assert.deepEqual(await now.lake(IDS), ["1", "2", "3", "4", "5"]);
  },

  async "an archived object fails each run until it is restored, and the others are loaded"(
    old,
    now,
  ) {
    await using s3 = new MockS3();
    s3.intercept = ({ url }) =>
      url.includes("-cold.csv") ? s3Error(403, "InvalidObjectState") : undefined;
    const copy =
      `copy s3://lake/in/ lake.db --into t --data-dir state --read endpoint=${s3.options.endpoint}`;
    for (const [id, program, exitCode] of [[1, old, DEAD_LETTERS], [3, now, 1]] as const) {
      const timeMs = Date.parse(`2026-03-0${id}`);
      s3.put(`in/${id}-cold.csv`, `id\n${id}\n`, timeMs);
      s3.put(`in/${id + 1}.csv`, `id\n${id + 1}\n`, timeMs);
      await program.expect(exitCode, copy);
    }
    assert.deepEqual(await now.lake(IDS), ["2", "4"]);
    await now.expect(1, copy);
    s3.intercept = ({ url }) =>
      url.includes("1-cold.csv") ? s3Error(403, "InvalidObjectState") : undefined;
    await now.expect(DEAD_LETTERS, copy);
    assert.deepEqual(await now.lake(IDS), ["2", "3", "4"]);
    const rejects = await Deno.readTextFile(now.path("state/rejects.jsonl"));
    const ids = rejects.trim().split("\n").map((it) => /(\d)-cold.csv is archived/.exec(it)?.[1]);
    assert.deepEqual(ids, ["1"]);
  },

  async "once and copy take turns in the directory"(old, now) {
    await old.addFile("1.csv", "1,a\n");
    await old.expect(0, COPY);
    const { stdout } = await runIn(programIn(now.path(".")), ...COPY.split(" "), "--print");
    await Deno.writeTextFile(now.path("job.yaml"), stdout);
    await now.addFile("2.csv", "2,a\n");
    await now.expect(0, ONCE);
    await now.addFile("3.csv", "3,a\n");
    await now.expect(0, COPY);
    await now.addFile("4.csv", "4,a\n");
    await now.expect(0, ONCE);
    await now.addFile("5.csv", "5,a\n");
    await now.expect(0, COPY);
    assert.deepEqual(await now.lake(IDS), ["1", "2", "3", "4", "5"]);
  },
});

testCases("jobs of 0.7.0 continue", RELEASE_0_7_0, {
  async "copy continues a directory that once has taken over"(old, now) {
    await old.addFile("1.csv", "1,a\n");
    await old.expect(0, COPY);
    await writeManifest(
      now.path("."),
      `source: { id: from, file: { path: "in/*.csv", detectTypes: true } },
        sink: { id: to, sqlite: { path: lake.db, table: t, create: true, exactlyOnce: true } }`,
      "copy",
    );
    await Deno.remove(now.path("in/1.csv"));
    await old.addFile("2.csv", "2,a\n");
    await old.expect(0, "once -f copy.yaml --data-dir state --from-start");
    for (const id of [3, 4]) {
      await now.addFile(`${id}.csv`, `${id},a\n`);
      await now.expect(0, COPY);
    }
    assert.deepEqual(await now.lake(IDS), ["1", "2", "3", "4"]);
  },
  async "a new directory finds the list of its files"(old, now) {
    const copy = "copy in/ lake.db --into t --null none --type id=int32 --data-dir";
    await old.addFile("1.csv", "1,a\n");
    await old.expect(0, `${copy} first`);
    await now.addFile("2.csv", "2,a\n");
    await now.expect(0, `${copy} second`);
    assert.deepEqual(await now.lake(IDS), ["1", "2"]);
  },
  async "lines that since: latest has skipped stay skipped"(old, now) {
    await writeManifest(
      now.path("."),
      `source: { file: { path: "in/*.csv", since: latest } },
        sink: { sqlite: { path: lake.db, table: t, create: true } }`,
    );
    await old.addFile("1.csv", "1,a\n");
    await old.expect(0, ONCE);
    await now.addFile("1.csv", "1,a\n2,a\n");
    await now.addFile("3.csv", "3,a\n");
    await now.expect(0, ONCE);
    assert.deepEqual(await now.lake(IDS), ["2", "3"]);
  },
  async "a table without a key in its sink gets its waiting rows once"(old, now) {
    await writeManifest(
      now.path("."),
      `source: { sqlite: { path: shop.db, table: items } },
        sinks: [{ sqlite: { path: lake.db, table: t } }, { file: out.jsonl }]`,
    );
    await old.shop("create table items (id int primary key); insert into items values (1), (2)");
    await old.expect(1, `${ONCE} --timeout 2s`);
    await now.lake("create table t (id int)");
    await now.shop("delete from items where id = 1; insert into items values (3)");
    for (let run = 0; run < 2; run++) await now.expect(0, ONCE);
    assert.deepEqual(await now.lake(IDS), ["1", "2", "3"]);
    assert.equal(await Deno.readTextFile(now.path("out.jsonl")), rows(1, 3));
  },
});
