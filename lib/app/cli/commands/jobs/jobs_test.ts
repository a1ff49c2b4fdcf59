import assert from "node:assert/strict";
import { join } from "@std/path";
import { jobManifest, PERIOD_SOURCE, YEARLY } from "../../../../../tests/support/job_manifests.ts";
import type { MemoryPlane } from "../../../../../tests/support/memory_plane.ts";
import { withTempDir } from "../../../../../tests/support/nodes.ts";
import {
  endAttempt,
  playRun,
  startAttempt,
  withJobServer,
} from "../../../../../tests/support/played_jobs.ts";
import { ConveyorError } from "../../../../base/mod.ts";
import { decodeBackup } from "../../../../cluster/backup/mod.ts";
import { BackupFiles } from "../../../../cluster/storage/mod.ts";
import { type CommandResult, run } from "../../fixtures_test.ts";
import { selectProgram } from "../../program.ts";

type Cluster = {
  readonly plane: MemoryPlane;
  readonly dir: string;
  /** The words of `commandLine` are separated by spaces. */
  readonly cli: (commandLine: string, ...args: string[]) => Promise<CommandResult>;
  readonly apply: (manifest: string, flags?: string) => Promise<string>;
};

function testJobs(name: string, body: (cluster: Cluster) => Promise<void>): void {
  Deno.test(name, () =>
    withTempDir((dir) =>
      withJobServer(async ({ plane, server }) => {
        const cli: Cluster["cli"] = (line, ...args) =>
          run([...line.trim().split(" "), ...args], { env: { CONVEYOR_SERVER: server.address } });
        const apply: Cluster["apply"] = async (manifest, flags = "") => {
          await Deno.writeTextFile(join(dir, "jobs.yaml"), manifest);
          const { out, err } = await cli(`apply ${flags}`, "-f", join(dir, "jobs.yaml"));
          return out + err;
        };
        await body({ plane, dir, cli, apply });
      }, { backups: new BackupFiles(join(dir, "node"), () => true) })
    ));
}

Deno.test("run starts a node, unless the word job follows", () => {
  const kindOf = (line: string) => selectProgram(line.split(" ")).kind;
  assert.equal(kindOf("run --node-id 1 --data-dir job"), "node");
  for (const line of ["run job a", "run -s a:1 job a", "-s a:1 run job a", "help run job"]) {
    assert.equal(kindOf(line), "command", line);
  }
});

testJobs("apply follows the order of after, and says what changes", async ({ apply, plane }) => {
  const both = jobManifest("b", "after: [a]") + jobManifest("a", `${YEARLY}, enabled: false`);
  assert.equal(
    await apply(both, "--dry-run"),
    "job a created (dry run)\njob b created (dry run)\n",
  );
  assert.equal(await apply(both), "job a created\njob b created\n");
  assert.equal(await apply(both), "job a unchanged\njob b unchanged\n");
  assert.equal(
    await apply(jobManifest("a", `${YEARLY}, memory: 2GiB`)),
    'job a updated\n  memory: "1GiB" → "2GiB"\n',
  );
  assert.equal(plane.state.jobs.get("a")?.spec.pipeline.enabled, false);
  assert.match(await apply(jobManifest("a", "after: [b]")), /^job a failed: .*a after b after a/);
});

testJobs("the stored manifest of a job applies without a change", async ({ apply, cli }) => {
  const options = `${YEARLY}, after: [{ job: default/a, allowDeadLetters: true }], retries: 0, ` +
    "backoff: 1m, timeout: 2h, memory: 300MiB, continue: false, alerts: { late: 3h }";
  await apply(jobManifest("a") + jobManifest("b, namespace: bi", options));
  const { manifest } = JSON.parse((await cli("describe job bi/b -o json")).out);
  assert.equal(await apply(manifest), "job bi/b unchanged\n");
});

testJobs("run job has the exit code of its run", async ({ apply, cli, plane }) => {
  await apply(jobManifest("a", "retries: 0"));
  const endings = [["succeeded", 0], ["dead_letters", 3], ["incorrect", 4], ["failed", 1]] as const;
  for (const [ending, expected] of endings) {
    const running = cli("run job a");
    await playRun(plane, "a", ending, { delivered: 3, log: "a line\n" });
    const { code, out } = await running;
    assert.equal(code, expected);
    assert.match(out, new RegExp(`\na line\njob a, run \\d: ${ending} \\(3 delivered, .*; 1.5s;`));
  }
  assert.equal((await cli("dismiss a")).out, "1 notice dismissed\n");
  assert.equal(plane.state.jobs.get("a")?.loss, undefined);
});

testJobs("run job waits while the cluster is unavailable", async ({ apply, cli, plane }) => {
  await apply(jobManifest("a"));
  const running = cli("run job a -o json");
  const attempt = await startAttempt(plane, "a");
  const failed = Promise.withResolvers<void>();
  const { read } = plane;
  plane.read = () => {
    plane.read = read;
    failed.resolve();
    return Promise.reject(new ConveyorError("unavailable", "no leader"));
  };
  await failed.promise;
  await endAttempt(plane, attempt, "succeeded");
  const { code, out, err } = await running;
  assert.deepEqual([code, JSON.parse(out).status], [0, "succeeded"]);
  assert.match(err, /unavailable; still waiting/);
});

testJobs("a backfill has the worst code of its runs", async ({ apply, cli, plane }) => {
  await apply(jobManifest("a", YEARLY, PERIOD_SOURCE) + jobManifest("plain"));
  const range = "--from 2020-01-01 --to 2023-01-01";
  const running = cli(`run job a ${range}`);
  for (const ending of ["succeeded", "dead_letters", "succeeded"] as const) {
    await playRun(plane, "a", ending);
  }
  const { code, out } = await running;
  assert.equal(code, 3);
  assert.deepEqual(out.match(/(?<=\()\d{4}/g), ["2020", "2021", "2022"]);

  const cancelled = cli(`run job a ${range}`);
  await playRun(plane, "a", "succeeded");
  assert.equal((await cli("cancel job a")).out, "job a: backfill cancelled\n");
  assert.equal((await cancelled).code, 1);
  assert.match((await cancelled).err, /cancelled before its last period/);

  assert.match((await cli(`run job plain ${range}`)).err, /uses no period/);
  assert.match((await cli("run job a --from May --to June")).err, /from: must be a date/);
  assert.equal((await cli("run job a --from 2020-01-01")).code, 2);
});

testJobs("get and describe show slots, runs, tables and logs", async ({ apply, cli, plane }) => {
  await apply(jobManifest("a", 'schedule: { cron: "* * * * * *" }'));
  plane.now += 3_600_000;
  const tables = [{ name: "orders", action: "loaded", rows: 7, dead: 0, cursor: "id 17" }];
  await playRun(plane, "a", "succeeded", { delivered: 7, tables, log: "\x1b[2Jdone\n" });
  assert.equal((await cli("pause job a")).out, "job a paused\n");
  assert.match((await cli("get jobs")).out, /^a +\* \* \* \* \* \* UTC +paused +2 succeeded /m);
  const { out: runs } = await cli("get runs a");
  assert.match(runs, /^a +2 +\S+Z +succeeded +\S+Z +1.5s +1 +1 +7 +id 17$/m);
  assert.match(runs, /^a +1 +1000 or more slots, .* skipped +a later slot has run in its place$/m);
  assert.deepEqual(JSON.parse((await cli("get runs -o json")).out).runs[0].tables, tables);
  assert.match(
    (await cli("describe job a")).out,
    /^orders +loaded +7 +0 +id 17\n\nLog:\n +\\u001b/m,
  );
  assert.match((await cli("describe job a --run 1")).out, /^Status: +skipped$/m);
  assert.match((await cli("describe job a --run 9")).err, /history has the runs 1 to 2/);
  assert.match((await cli("status")).out, /^Jobs: +1; see "get jobs"$/m);
  assert.equal((await cli("get problems a")).out, "no problems\n");
  assert.equal((await cli("delete job a")).out, "job a deleted\n");
  assert.match((await cli("get runs a")).err, /job "a" not found/);
});

testJobs("a command for a pipeline says that a name is that of a job", async ({ apply, cli }) => {
  await apply(jobManifest("a"));
  const errorOf = async (line: string) => (await cli(line)).err.trim();
  const start = '"a" is a job, not a pipeline;';
  assert.equal(await errorOf("pause a"), `${start} use "pause job a"`);
  assert.equal(await errorOf("get pipelines a"), `${start} use "get jobs a"`);
  assert.equal(await errorOf("delete pipeline a"), `${start} use "delete job a"`);
  assert.equal(await errorOf("disable pipeline a"), `${start} see "describe job a"`);
  assert.equal(await errorOf("pause job a --stage sink"), "--stage: is only for pipelines");
});

testJobs("a backup has a job with its history and dead letters", async ({ apply, cli, ...at }) => {
  await apply(jobManifest("a"));
  await cli("run job a --no-wait");
  const attempt = await startAttempt(at.plane, "a");
  await at.plane.propose({ type: "add_job_letters", ...attempt, letterCount: 0, lines: ["{}"] });
  await endAttempt(at.plane, attempt, "dead_letters");
  const path = join(at.dir, "x.backup");
  assert.match((await cli("backup save", path)).out, /State: +0 services, 0 pipelines, 1 job$/m);
  const { state } = await decodeBackup(ReadableStream.from([await Deno.readFile(path)]), path);
  const { history = [], letters = [] } = state.jobs.get("a") ?? {};
  assert.deepEqual([history.length, letters.length], [1, 1]);
});
