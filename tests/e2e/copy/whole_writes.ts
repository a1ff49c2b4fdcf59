// What `replace` and `requireEmpty` do in every database.

import assert from "node:assert/strict";
import { copy, jobFolder, read, rows, start, writeManifest } from "../../support/jobs.ts";
import { until } from "../../support/until.ts";

export type Target = {
  /** As an argument of `copy`. */
  readonly location: string;
  /** The name of the sink, and its option that finds the database. */
  readonly sink: readonly [name: string, option: string];
  /** Returns the last rows, their values joined by commas. */
  run(statements: string): Promise<string[]>;
  tables(): Promise<string[]>;
};

/** A job that replaces `table`, and has read the ids 1 to 3. Its input is still open. */
export async function startReplacing(
  folder: string,
  { sink: [name, where] }: Target,
  table: string,
): Promise<ReturnType<typeof start>> {
  await Deno.remove(`${folder}/seen.jsonl`).catch(() => {});
  // The second sink shows what the job has read.
  const sink = `{ ${name}: { ${where}, table: ${table}, create: true, replace: true } }`;
  await writeManifest(folder, `source: { file: "-" }, sinks: [${sink}, { file: seen.jsonl }]`);
  const job = start(folder, []);
  for (const id of [1, 2, 3]) {
    await job.write(rows(id, id));
    const isSeen = async () => await read(folder, "seen.jsonl") === rows(1, id) || undefined;
    await until(`row ${id} is read`, isSeen);
  }
  return job;
}

export async function testReplace(t: Deno.TestContext, target: Target): Promise<void> {
  const { run, location } = target;
  await using folder = await jobFolder({
    "new.csv": "id,note\n7,a\n8,b\n",
    "bad.csv": "id\n7\n7\n",
    "none.csv": "id\n",
    "late.csv": `id,boss\n${Array.from({ length: 2_500 }, (_, i) => `${i + 1},2500\n`).join("")}`,
    "orphan.csv": "id,boss\n1,9\n",
    "both/child.csv": "id,parent\n20,2\n",
    "both/a_parent.csv": "id\n2\n",
  });
  const copyTo = (from: string, ...args: string[]) => copy(folder.path, [from, location, ...args]);
  await run(`create table kept (id int primary key); insert into kept values (100);
    create view kept_view as select id from kept`);
  const ids = () => run("select id from kept_view order by id");
  const before = await target.tables();

  await t.step("a table with rows is refused, and a dead letter replaces nothing", async () => {
    const refused = await copyTo("new.csv", "--into", "kept");
    assert.equal(refused.code, 1);
    assert.match(
      refused.err,
      /^copy\/to: table kept has data; add --append .* --key .* --replace$/m,
    );
    const bad = await copyTo("bad.csv", "--into", "kept", "--replace");
    assert.equal(bad.code, 3);
    assert.match(bad.err, /table kept is not replaced, since the job has dead letters/);
    assert.deepEqual(await ids(), ["100"]);
    assert.deepEqual(await target.tables(), before);
  });

  await t.step("readers see the old rows until the end, also after a kill", async () => {
    const killed = await startReplacing(folder.path, target, "kept");
    killed.child.kill("SIGKILL");
    await killed.ended;
    assert.deepEqual(await ids(), ["100"]);
    const job = await startReplacing(folder.path, target, "kept");
    assert.deepEqual(await ids(), ["100"]);
    await job.write('{"id":4,"added":"x"}\n');
    await job.close();
    assert.equal((await job.ended).code, 0);
    assert.deepEqual(await ids(), ["1", "2", "3", "4"]);
    assert.deepEqual(await run("select added from kept where id = 4"), ["x"]);
    assert.deepEqual(await target.tables(), before);
  });

  await t.step("a new table appears only after a success, also without rows", async () => {
    const failed = await copyTo("bad.csv", "--into", "fresh", "--replace", "--type", "id=boolean");
    assert.equal(failed.code, 3);
    assert.deepEqual(await target.tables(), before);
    assert.equal((await copyTo("none.csv", "--into", "fresh", "--replace")).code, 0);
    assert.deepEqual(await run("select id from fresh"), []);
  });

  await t.step("foreign keys are checked when all rows are there", async () => {
    await run(
      "create table staff (id int primary key, boss int, foreign key (boss) references staff (id))",
    );
    const late = await copyTo("late.csv", "--into", "staff", "--replace");
    assert.equal(late.code, 0, late.err);
    const orphan = await copyTo("orphan.csv", "--into", "staff", "--replace");
    assert.equal(orphan.code, 1);
    assert.match(orphan.err, /foreign key/i);
    assert.deepEqual(await run("select count(*) from staff"), ["2500"]);
  });

  await t.step("a table that others refer to is replaced only together with them", async () => {
    await run(`create table a_parent (id int primary key); insert into a_parent values (1);
      create table child (id int, parent int, foreign key (parent) references a_parent (id) on delete cascade);
      insert into child values (10, 1)`);
    const alone = await copyTo("both/a_parent.csv", "--replace");
    assert.equal(alone.code, 1);
    assert.match(alone.err, /a_parent cannot be replaced, since table \S*child has rows/);
    assert.deepEqual(await run("select id from child"), ["10"]);
    const both = await copyTo("both/", "--replace");
    assert.equal(both.code, 0, both.err);
    assert.deepEqual(await run("select c.id, p.id from child c, a_parent p"), [
      "20,2",
    ]);
  });
}
