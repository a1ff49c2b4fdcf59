// What `copy --data-dir` does in every database, as its target and as its source.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder, startCopy } from "../../support/jobs.ts";
import { until } from "../../support/until.ts";
import type { Target } from "./whole_writes.ts";

const KILLED_ROWS = 60_000;

function lines(count: number, line: (id: number) => string): string {
  return Array.from({ length: count }, (_, i) => `${line(i + 1)}\n`).join("");
}

/** Kills the copy once `table` has rows, and before it has all. */
async function killMidway(target: Target, folder: string, args: string[], table: string) {
  const job = startCopy(folder, args);
  const count = () => target.run(`select count(*) from ${table}`).then(Number, () => 0);
  await until(`${table} has rows`, async () => await count() > 0 || undefined);
  job.child.kill("SIGKILL");
  assert.equal((await job.ended).code, 137, "the copy has ended before the kill");
}

export async function testNewFiles(t: Deno.TestContext, target: Target): Promise<void> {
  const { run, location } = target;
  await using folder = await jobFolder({
    "in/a.csv": "id,zip,total,day\n1,10115,12.50,25/03/2026\n",
  });
  const write = (name: string, text: string) => Deno.writeTextFile(join(folder.path, name), text);
  const load = (...more: string[]) =>
    copy(folder.path, ["in/", location, "--into", "sales", "--data-dir", "state", ...more]);
  const sales = () => run("select id, zip, concat(day, '') from sales order by id");

  await t.step(
    "later files get the notation and the types of the first, or wider ones",
    async () => {
      assert.equal((await load()).code, 0);
      await Deno.remove(join(folder.path, "in/a.csv"));
      await write("in/b.csv", "id,zip,total,day\n2,01067,3,03/04/2026\n");
      const second = await load();
      assert.equal(second.code, 0, second.err);
      assert.match(second.err, /column "zip" of table sales becomes text/);
      await write("in/c.csv", "id,zip,total,day\n3,20095,4.125,\n");
      const third = await load();
      assert.match(third.out, /^copy: 1 accepted: 1 delivered/, third.err);
      assert.match(third.err, /^columns: id int64, zip string, total decimal\(\d+,3\), day date$/m);
      assert.deepEqual((await sales()).slice(0, 2), ["1,10115,2026-03-25", "2,01067,2026-04-03"]);
      assert.deepEqual(await run("select id from sales where total = 4.125"), ["3"]);
    },
  );

  await t.step("a refused start from the beginning keeps the offsets", async () => {
    const refused = await load("--from-start");
    assert.equal(refused.code, 1);
    assert.match(
      refused.err,
      /table sales has data, to which --from-start would add all rows again/,
    );
    assert.match((await load()).out, /^copy: 0 accepted/);
    assert.equal((await sales()).length, 3);
  });

  await t.step("a table that has lost its rows is refused, also without new files", async () => {
    await run("delete from sales");
    const refused = await load();
    assert.equal(refused.code, 1);
    assert.match(refused.err, /table sales is missing or empty, .* add --from-start/);
    const fromStart = ["--from-start", "--read", "dateOrder=dmy"];
    const incomplete = await load(...fromStart);
    assert.equal(incomplete.code, 1);
    assert.match(
      incomplete.err,
      /loaded files that are gone: a\.csv; .* --from-start and --append/,
    );
    const again = await load(...fromStart, "--append");
    assert.equal(again.code, 0, again.err);
    assert.deepEqual(await run("select id from sales order by id"), ["2", "3"]);
  });

  await t.step("the next run completes one that was killed, and repeats no row", async () => {
    await write("many-1.csv", `id,note\n${lines(KILLED_ROWS, (id) => `${id},first`)}`);
    await write("many-2.csv", `id,note\n${lines(KILLED_ROWS, (id) => `${id},second`)}`);
    for (const [table, ...key] of [["plain"], ["keyed", "--key", "id"]] as const) {
      const args = ["many-*.csv", location, "--into", table, "--data-dir", table, ...key];
      await killMidway(target, folder.path, args, table);
      const next = await copy(folder.path, args);
      assert.equal(next.code, 0, next.err);
    }
    const counts = (table: string) =>
      run(`select note, count(*), count(distinct id) from ${table} group by note order by note`);
    const all = `${KILLED_ROWS},${KILLED_ROWS}`;
    assert.deepEqual(await counts("plain"), [`first,${all}`, `second,${all}`]);
    assert.deepEqual(await counts("keyed"), [`second,${all}`]);
  });
}

export async function testCursor(t: Deno.TestContext, source: Target): Promise<void> {
  const { run, location } = source;
  await using folder = await jobFolder();
  await run("create table orders (id int, note text, updated_at timestamp null)");
  const args = ["--table", "orders", "--into", "copied", "--cursor", "updated_at", "--key", "id"];
  const load = () => copy(folder.path, [location, location, ...args, "--data-dir", "state"]);
  const assertCopied = async () => {
    const select = (table: string) => run(`select id, note, updated_at from ${table} order by id`);
    assert.deepEqual(await select("copied"), await select("orders"));
  };

  await t.step("a cursor finds new and changed rows, also those of one second", async () => {
    await run(`insert into orders values
      (1, 'it''s', '2026-03-01 10:00:00'), (2, 'b', '2026-03-01 10:00:00')`);
    const first = await load();
    assert.equal(first.code, 0, first.err);
    await run("insert into orders values (3, 'c', '2026-03-01 10:00:00')");
    await run(
      "update orders set note = 'changed', updated_at = '2026-03-02 00:00:00' where id = 1",
    );
    assert.match((await load()).out, /^copy: 2 accepted: 2 delivered/);
    await assertCopied();
  });

  await t.step("rows without a cursor or in the future are copied, and hide no other", async () => {
    await run("insert into orders values (4, 'd', null), (5, 'e', '2037-01-01 00:00:00')");
    assert.equal((await load()).code, 0);
    await assertCopied();
    await run("update orders set updated_at = '2026-03-03 00:00:00' where id > 3");
    assert.match((await load()).out, /^copy: 2 accepted: 2 delivered/);
    await assertCopied();
  });

  await t.step("rows that the target has lost are reported", async () => {
    await run("delete from copied where id < 3");
    const { code, err } = await load();
    assert.equal(code, 4, err);
    assert.match(err, /table copied has shrunk from 5 to 3 rows/);
  });

  await t.step("a target that was dropped gets all rows again", async () => {
    await run("drop table copied");
    assert.match((await load()).err, /read again, since its target is missing or empty/);
    await assertCopied();
  });

  await t.step("a query finds a late row with the last time and a lower key", async () => {
    const query = ["--query", "select * from orders", ...args.slice(2), "--data-dir", "query"];
    await copy(folder.path, [location, location, ...query]);
    await run("insert into orders values (0, 'late', '2026-03-03 00:00:00')");
    const { out, err } = await copy(folder.path, [location, location, ...query]);
    assert.match(out, /^copy: 3 accepted/, err);
    await assertCopied();
  });
}
