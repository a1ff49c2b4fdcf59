// Lives through seeded nights of a sync, with migrations, kills and edits of the target.

import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { seededRng } from "../../../lib/base/rng.ts";
import { once, printCopy, startCopy } from "../../support/jobs.ts";
import { pick } from "../copy/seeded_files.ts";
import { assertSameRows } from "../copy/seeded_nights.ts";
import { numbers, type Open, openPair } from "./pair.ts";

const TABLES = ["orders", "tags", "notes"] as const;

export async function liveSyncedNights(
  from: Open,
  to: Open,
  seed: number,
  count: number,
): Promise<void> {
  await using pair = await openPair(from, to);
  const { source, target, folder } = pair;
  const rng = seededRng(seed);
  const below = (limit: number) => Math.floor(limit * rng.next());
  const some = () => `id % 97 = ${below(97)}`;
  const columns: string[] = [];
  let next = 0;
  await source.run(`
    create table orders (id bigint primary key, v int); insert into orders select n, n from ${
    numbers(3)
  };
    create table tags (code varchar(20) primary key, id bigint, v int); insert into tags select concat('c', id), id, v from orders;
    create table notes (id bigint, v int); insert into notes select id % 100, 1 from orders`);
  const edits: Record<string, () => string> = {
    update: () => `update ${pick(rng, TABLES)} set v = ${below(9)} where ${some()}`,
    clear: () => `update ${pick(rng, TABLES)} set v = null where ${some()}`,
    delete: () => `delete from ${pick(rng, TABLES)} where ${some()}`,
    insert: () =>
      `insert into orders (id) values (${-++next}); insert into tags (code) values ('n${next}')`,
  };
  const migrations: Record<string, () => string> = {
    ...edits,
    fill: () => `update ${pick(rng, TABLES)} set v = ${below(9)}`,
    many: () => `insert into orders (id, v) select ${++next * 10_000} + n, n from ${numbers(4)}`,
    add: () => `alter table orders add ${columns[columns.push(`c${++next}`) - 1]} int default 5`,
    rename: () =>
      columns.length
        ? `alter table orders rename column ${columns.pop()} to ${
          columns[columns.push(`c${++next}`) - 1]
        }`
        : "select 1",
    drop: () => columns.length ? `alter table orders drop column ${columns.pop()}` : "select 1",
    retype: () =>
      `alter table tags ${source.dialect === "mysql" ? "modify v" : "alter v type"} ${
        pick(rng, ["int", "bigint"])
      }`,
  };
  const read = ({ run }: typeof source) =>
    Promise.all(TABLES.map(async (it) => (await run(`select id, v from ${it}`)).sort()));
  const args = [source.location, target.location, "--sync"];
  await printCopy(folder, args);
  const log = [`seed ${seed}`];
  const run = (database: typeof source, choices: typeof edits) => {
    log.push(pick(rng, Object.values(choices))());
    return database.run(log.at(-1)!);
  };
  const startedAt = performance.now();
  await pair.sync();
  const runMs = performance.now() - startedAt;
  for (let night = 0; night < count; night++) {
    try {
      for (let i = 0; i < 3; i++) await run(source, migrations);
      log.push(`night ${night}, in the target:`);
      await run(target, edits);
      const wanted = await read(source);
      if (night % 2 === 1) {
        const before = await read(target);
        const job = startCopy(folder, args);
        await job.close();
        await Promise.race([job.ended, delay(runMs * (0.5 + 0.5 * rng.next()))]);
        await Promise.try(() => job.child.kill("SIGKILL")).catch(() => {});
        log.push(`ended with ${(await job.ended).code}`);
        for (const [i, rows] of (await read(target)).entries()) {
          assert.ok([before[i], wanted[i]].some((it) => `${it}` === `${rows}`), TABLES[i]);
        }
      }
      const { code, out, err } = night % 3 === 2 ? await once(folder) : await pair.sync();
      log.push(err + out);
      assert.equal(code, 0);
      for (const [i, rows] of (await read(target)).entries()) {
        assertSameRows(TABLES[i]!, rows, wanted[i]!);
      }
      await pair.assertEqual(`select ${["id", ...columns]} from orders where id < 9`);
    } catch (cause) {
      throw new Error(log.join("\n"), { cause });
    }
  }
}
