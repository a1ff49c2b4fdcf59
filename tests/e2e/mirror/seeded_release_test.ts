// Changes, migrations and faults at random. Afterwards plain SQL must find each table equal, in a mirror
// and in a lake, at the latest after the command that the status names. STEPS=N sets the length of a run.

import assert from "node:assert/strict";
import { seededRng } from "../../../lib/base/mod.ts";
import { freshSeed } from "../../support/fresh_seeds.ts";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { sleep } from "../../support/until.ts";
import { RequiredFaults } from "../../support/required_faults.ts";
import { TestLake } from "./lake.ts";
import { Workload } from "./workload.ts";

const STEPS = Number(Deno.env.get("STEPS") ?? 240);
const CHECK_STEPS = 80;

for (const [version, offset] of [["installed", 0], ["18", 1]] as const) {
  const seed = freshSeed() + offset;
  testMirrors(`a mirror follows the migrations of seed ${seed}`, version, async (_, mirrors) => {
    const rng = seededRng(seed);
    const workload = new Workload(rng);
    await using m = await mirrors.create("seeded");
    await using source = await mirrors.connect("seeded_from");
    await using holder = await mirrors.connect("seeded_to");
    await source.run(workload.setUp());
    await m.apply({ publication: "p" });
    const lake = await TestLake.start(m, { publication: "p" });
    const required = new RequiredFaults();
    const faults = [
      required.add("a crash", async () => {
        await mirrors.node.crash();
        await source.run(workload.change());
        for (const statement of workload.migration()) await source.run(statement);
        await mirrors.startNode();
        return true;
      }),
      required.add("a cut connection", async () => {
        const results = await source.run(
          "select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'conveyor%'",
        );
        return results.includes("true");
      }),
      async () => {
        const lock = `lock table ${workload.pick(workload.tables).name}`;
        await holder.run(`rollback; begin; set local lock_timeout = 100; ${lock}`).catch(() => {});
      },
      () => holder.run("rollback"),
      async () => {
        const table = workload.pick(workload.tables).name;
        await m.post("reread", { table });
        await lake.reread(table);
      },
    ];
    for (let step = 1; step <= STEPS; step++) {
      const kind = rng.next();
      if (kind < 0.06) await workload.pick<() => Promise<unknown>>(faults)();
      else if (kind < 0.18) {
        for (const statement of workload.migration()) await source.run(statement);
      } else await source.run(workload.change());
      if (step === STEPS) await required.injectMissing(() => source.run(workload.change()));
      // It spreads the steps over the phases of the mirror.
      await sleep(rng.next() * 100);
      if (step % CHECK_STEPS !== 0) continue;
      await holder.run("rollback");
      for (const { name, key, columns } of workload.tables) {
        if (key.length === 0) {
          await m.says(new RegExp(`no primary key in public.${name}.*reread seeded`));
          await m.post("reread", { table: name });
          await lake.reread(name);
        }
        await m.equal(
          `select row(id, shop, ${columns.map((it) => it.name)})::text from ${name} order by 1`,
        );
        await lake.equal(name, key);
      }
    }
    assert.equal((await mirrors.api("pipelines/seeded")).dead_letters, 0);
    assert.equal(await lake.countDeadLetters(), 0);
    const verification = await m.post("verify");
    assert(verification.equal, JSON.stringify(verification));
  });
}
