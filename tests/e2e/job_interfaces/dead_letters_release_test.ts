// Who can read and change the dead letters of jobs, and replays into sinks with a key.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { type CommandResult, runProgram, withNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const ADMIN_TOKEN = "an-administrator-token-of-this-test";

type Setup = {
  readonly dir: string;
  readonly http: string;
  readonly db: DatabaseSync;
  /** The words of `line` are separated by spaces. */
  readonly run: (line: string, token?: string) => Promise<CommandResult>;
};

/** Runs the job `team-a` once. Its sink refuses one of the two rows of `source`. */
function withDeadLetter(
  source: "file" | "table",
  body: (setup: Setup) => Promise<void>,
): Promise<void> {
  return withTempDir(async (dir) => {
    using db = new DatabaseSync(`${dir}/shop.db`, { timeout: 10_000 });
    db.exec(`create table sale (id integer primary key, amount integer check (amount > 0));
      attach '${dir}/app.db' as app;
      create table app.sold (id integer primary key, amount integer);
      insert into app.sold values (1, 5), (2, -606)`);
    await Deno.writeTextFile(`${dir}/sold.jsonl`, '{"id":1,"amount":5}\n{"id":2,"amount":-606}\n');
    const spec = {
      source: source === "file"
        ? { file: `${dir}/sold.jsonl` }
        : { sqlite: { path: `${dir}/app.db`, table: "sold", cursor: ["id"] } },
      sink: { sqlite: { path: `${dir}/shop.db`, table: "sale", key: ["id"] } },
    };
    const job = { apiVersion: "conveyor.etl/v1", kind: "Job", metadata: { name: "team-a" }, spec };
    await Deno.writeTextFile(`${dir}/job.yaml`, JSON.stringify(job));
    await Deno.writeTextFile(`${dir}/token`, ADMIN_TOKEN, { mode: 0o600 });
    await withNode(async ({ address, process }) => {
      const run: Setup["run"] = (line, token = ADMIN_TOKEN) =>
        runProgram([...line.split(" "), "--server", address], { env: { CONVEYOR_TOKEN: token } });
      const applied = await run(`apply -f ${dir}/job.yaml`);
      assert.equal(applied.code, 0, applied.stdout + applied.stderr);
      assert.equal((await run("run job team-a")).code, 3);
      await body({ dir, db, run, http: String((await process.event("serving")).http) });
    }, { flags: ["--admin-token-file", `${dir}/token`], env: { CONVEYOR_STEPS__PATHS: dir } });
  });
}

function amountsOf(db: DatabaseSync): unknown[] {
  return db.prepare("select amount from sale order by id").all().map(({ amount }) => amount);
}

Deno.test("roles and patterns apply to the dead letters of a job", () =>
  withDeadLetter("file", async ({ run }) => {
    const createToken = async (flags: string): Promise<string> =>
      JSON.parse((await run(`token create ${flags} -o json`)).stdout).token;
    const viewer = await createToken("vic --role viewer");
    const listed = await run("dead list team-a", viewer);
    assert.match(listed.stdout, /^team-a\/0\/1 /m, listed.stderr);
    assert.doesNotMatch(listed.stdout, /amount/);
    assert.match((await run("dead discard team-a", viewer)).stderr, /PERMISSION_DENIED/);
    const stranger = await createToken("sam --role operator --only other-*");
    for (const action of ["list", "replay", "discard"]) {
      assert.match((await run(`dead ${action} team-a`, stranger)).stderr, /may not use "team-a"/);
    }
    const member = await createToken("ann --role operator --only team-*");
    assert.match((await run("dead show team-a team-a/0/1", member)).stdout, /-606/);
    assert.match(
      (await run("dead list team-a absent", member)).stderr,
      /job "team-a" has no stage/,
    );
  }));

Deno.test("the HTTP API corrects a dead letter of a job, with force", () =>
  withDeadLetter("file", async ({ db, http, run }) => {
    const replay = async (force: boolean): Promise<string> => {
      const payload = { encoding: "text", value: '{"id":2,"amount":6}' };
      const corrected = [{ id: "team-a/0/1", payload }];
      const response = await fetch(`http://${http}/api/dead-letters/replay`, {
        method: "POST",
        headers: { authorization: `Bearer ${ADMIN_TOKEN}`, "content-type": "application/json" },
        body: JSON.stringify({ pipeline_id: "team-a", corrected, force, committed: true }),
      });
      return await response.text();
    };
    assert.match(await replay(false), /add --force/);
    assert.equal(JSON.parse(await replay(true)).replayed, 1);
    await until("the dead letter is gone", async () => {
      return (await run("dead list team-a")).stdout.includes("no dead letters") || undefined;
    });
    assert.deepEqual(amountsOf(db), [5, 6]);
  }));

Deno.test("a job that reads the keys of its dead letters again refuses a correction", () =>
  withDeadLetter("table", async ({ db, dir, run }) => {
    const { stdout: line } = await run("dead export team-a");
    await Deno.writeTextFile(`${dir}/fixed.jsonl`, line.replace("-606", "9"));
    const refused = await run(`dead replay --from ${dir}/fixed.jsonl`);
    assert.match(refused.stderr, /would ignore a correction/);
    db.exec("update app.sold set amount = 7 where id = 2");
    const { stdout, stderr } = await run("dead replay team-a");
    assert.equal(stdout, "1 record replayed\n", stderr);
    assert.deepEqual(amountsOf(db), [5, 7]);
  }));
