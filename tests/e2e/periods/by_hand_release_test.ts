// `once` with manifests of `kind: Job`, and `copy --schedule`.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { copy, jobFolder, once, read, rows, writeJob } from "../../support/jobs.ts";
import { sqliteAt } from "./databases.ts";

const DAILY = 'schedule: { cron: "@daily", timeZone: Asia/Tokyo }';

Deno.test("jobs run in the order of after, and a failure holds back those that wait", async () => {
  await using folder = await jobFolder({ "in.jsonl": rows(1, 2), "bad.jsonl": `${rows(1, 1)}{\n` });
  const jobs = {
    job: ["after: [first, elsewhere]", "first.jsonl"],
    first: ["after: []", "in.jsonl"],
    broken: ["after: []", "missing.jsonl"],
    held: ["after: [broken]", "in.jsonl"],
    dead: ["after: []", "bad.jsonl"],
    strict: ["after: [dead]", "in.jsonl"],
    lenient: ["after: [{ job: dead, allowDeadLetters: true }]", "in.jsonl"],
  };
  for (const [name, [after, input]] of Object.entries(jobs)) {
    const steps = `source: { file: ${input} }, sink: { file: ${name}.jsonl }`;
    await writeJob(folder.path, `${after}, ${steps}`, name);
  }
  const files = Object.keys(jobs).slice(1).flatMap((name) => ["-f", `${name}.yaml`]);
  const { code, err } = await once(folder.path, files);
  assert.equal(code, 1, err);
  assert.match(err, /held: has not run, since job broken has not succeeded/);
  const outputs = ["job", "held", "strict", "lenient"].map((it) =>
    read(folder.path, `${it}.jsonl`)
  );
  assert.deepEqual(await Promise.all(outputs), [rows(1, 2), "", "", rows(1, 2)]);
});

Deno.test("a backfill runs its periods in order until one fails, and keeps no state", async () => {
  await using folder = await jobFolder({ "01.jsonl": rows(1, 1), "03.jsonl": rows(3, 3) });
  await writeJob(
    folder.path,
    `${DAILY}, source: { file: '\${formatTime(period.start, "%d")}.jsonl' },
      sink: { file: { path: "out/\${date(period.start)}.jsonl", replace: true } }`,
  );
  const args = ["--from", "2026-03-01", "--to", "2026-03-04", "--data-dir", "state"];
  const outputs = (): Promise<string[]> =>
    Promise.all([1, 2, 3].map((day) => read(folder.path, `out/2026-03-0${day}.jsonl`)));
  assert.equal((await once(folder.path, args)).code, 1);
  assert.deepEqual(await outputs(), [rows(1, 1), "", ""]);
  await Deno.writeTextFile(join(folder.path, "02.jsonl"), rows(2, 2));
  assert.equal((await once(folder.path, args)).code, 0);
  assert.deepEqual(await outputs(), [rows(1, 1), rows(2, 2), rows(3, 3)]);
});

Deno.test("replaceWhere refuses a replay, and a cascade into the rows that stay", async () => {
  await using folder = await jobFolder({ "in.jsonl": rows(7, 7), "dead.jsonl": "" });
  const { run } = sqliteAt(join(folder.path, "a.db"));
  await run(`create table t (id integer primary key, parent references t on delete cascade);
    insert into t values (8, null), (1, 8)`);
  await writeJob(
    folder.path,
    'source: { file: in.jsonl }, sink: { sqlite: { path: a.db, table: t, replaceWhere: "id > 5" } }',
  );
  const replay = await once(folder.path, ["--replay", "--rejects", "dead.jsonl"]);
  assert.equal(replay.code, 2, replay.err);
  const { code, err } = await once(folder.path);
  assert.equal(code, 1, err);
  assert.match(err, /deletes rows of table t that do not match replaceWhere/);
  assert.deepEqual(await run("select id from t order by id"), ["1", "8"]);
});

Deno.test("the second run of a job that copy has printed leaves each row once", async () => {
  for (const flags of [[], ["--replace"], ["--key", "id"]]) {
    await using folder = await jobFolder({ "in/a.csv": "id\n1\n" });
    const args = ["in/*.csv", "a.db", "--into", "t", ...flags, "--print", "--schedule", "@daily"];
    const { out } = await copy(folder.path, args);
    await Deno.writeTextFile(join(folder.path, "job.yaml"), out);
    for (const id of [2, 3]) {
      await Deno.writeTextFile(join(folder.path, `in/${id}.csv`), `id\n${id}\n`);
      const { code, err } = await once(folder.path, ["--data-dir", "state"]);
      assert.equal(code, 0, err);
    }
    const { run } = sqliteAt(join(folder.path, "a.db"));
    assert.deepEqual(await run("select id from t order by id"), ["1", "2", "3"]);
  }
});
