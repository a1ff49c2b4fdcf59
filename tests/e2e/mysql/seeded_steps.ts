// Changes, migrations and faults at random, mirrored to PostgreSQL and to the same kind of server. Afterwards plain
// SQL must find each table equal, at the latest after the command that the status names. SEED=N and STEPS=N choose
// another run.

import assert from "node:assert/strict";
import { seededRng } from "../../../lib/base/mod.ts";
import { MysqlMirror } from "../../support/mysql/mirror.ts";
import type { TestMysql } from "../../support/mysql/start.ts";
import type { TestMirrors } from "../../support/postgres/mirror.ts";
import { sleep } from "../../support/until.ts";
import { RequiredFaults } from "../../support/required_faults.ts";
import { Workload } from "./workload.ts";

const STEPS = Number(Deno.env.get("STEPS") ?? 160);
const CHECK_STEPS = 80;

export async function runSeeded(mirrors: TestMirrors, server: TestMysql): Promise<void> {
  const rng = seededRng(Number(Deno.env.get("SEED") ?? (server.flavor === "MySQL" ? 1 : 2)));
  const workload = new Workload(rng);
  await using m = await MysqlMirror.create(mirrors, server, "seeded", "mysql", "postgres");
  await using twin = await MysqlMirror.create(mirrors, server, "twin", "mysql", "mysql");
  Object.assign(twin, { from: m.from });
  await using source = await server.connect("seeded_from");
  await using holder = await mirrors.connect("seeded_to");
  await source.run(workload.setUp());
  await m.apply({ tables: undefined });
  await twin.apply({ tables: undefined, url: server.urlOf("seeded_from") });
  const required = new RequiredFaults();
  const faults = [
    required.add("a crash", async () => {
      await mirrors.node.crash();
      await source.run(`${workload.change()}; ${workload.migration()}`);
      await mirrors.startNode();
      return true;
    }),
    required.add("a cut connection", async () => {
      let cutCount = 0;
      const [own] = await source.run("select connection_id()");
      for (const [id, user] of (await source.run("show processlist")).map((it) => it.split(","))) {
        if (id === own || user !== "root") continue;
        await source.run(`kill ${id}`).then(() => cutCount++, () => {});
      }
      return cutCount > 0;
    }),
    async () => {
      const lock = `lock table ${workload.pick(workload.tables).name}`;
      await holder.run(`rollback; begin; set local lock_timeout = 100; ${lock}`).catch(() => {});
    },
    () => holder.run("rollback"),
    () => workload.pick([m, twin]).post("reread", { table: workload.pick(workload.tables).name }),
  ];
  for (let step = 1; step <= STEPS; step++) {
    const kind = rng.next();
    if (kind < 0.06) await workload.pick<() => Promise<unknown>>(faults)();
    else await source.run(kind < 0.18 ? workload.migration() : workload.change());
    if (step === STEPS) await required.injectMissing(() => source.run(workload.change()));
    // It spreads the steps over the phases of the mirror.
    await sleep(rng.next() * 60);
    if (step % CHECK_STEPS !== 0) continue;
    await holder.run("rollback");
    await Promise.all([m, twin].map(async (mirror) => {
      for (const table of workload.tables) {
        if (table.key.length === 0) {
          await mirror.says(
            new RegExp(`no primary key in .*seeded_from.${table.name}.*reread ${mirror.name}`),
          );
          await mirror.post("reread", { table: table.name });
        }
        await mirror.equal(
          workload.select(table, "mysql"),
          workload.select(table, mirror.sides[1]),
        );
      }
    }));
  }
  for (const mirror of [m, twin]) {
    assert.equal((await mirrors.api(`pipelines/${mirror.name}`)).dead_letters, 0);
    const verification = await mirror.post("verify");
    assert(verification.equal, JSON.stringify(verification));
  }
}
