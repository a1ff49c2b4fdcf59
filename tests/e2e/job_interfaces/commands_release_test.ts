// The commands of jobs against real nodes: roles, a change of leader, and a restore.

import assert from "node:assert/strict";
import { withCluster } from "../../support/cluster.ts";
import { jobManifest } from "../../support/job_manifests.ts";
import {
  type CommandResult,
  PROTOS,
  runProgram,
  TestNode,
  withNode,
  withTempDir,
} from "../../support/nodes.ts";
import { OtherUser } from "../../support/other_user.ts";
import { until } from "../../support/until.ts";

const ADMIN_TOKEN = "an-administrator-token-of-this-test";

/** The words of `line` are separated by spaces. */
function runOn(server: string, line: string, token = ""): Promise<CommandResult> {
  return runProgram([...line.split(" "), "--server", server], { env: { CONVEYOR_TOKEN: token } });
}

Deno.test("a limited operator uses only its jobs, and the audit log has its calls", () =>
  withTempDir(async (dir) => {
    await Deno.writeTextFile(`${dir}/token`, ADMIN_TOKEN, { mode: 0o600 });
    await Deno.writeTextFile(`${dir}/all.yaml`, jobManifest("team-a") + jobManifest("other"));
    await Deno.writeTextFile(`${dir}/next.yaml`, jobManifest("team-b", "after: [other]"));
    await withNode(async ({ address }) => {
      const admin = (line: string) => runOn(address, line, ADMIN_TOKEN);
      await admin(`apply -f ${dir}/all.yaml`);
      await admin("run job other");
      const created = await admin("token create ann --role operator --only team-* -o json");
      const ann = (line: string) => runOn(address, line, JSON.parse(created.stdout).token);
      assert.equal((await ann("run job team-a")).code, 0);
      for (const list of ["jobs", "runs"]) {
        assert.deepEqual((await ann(`get ${list}`)).stdout.match(/^[a-z]\S+/gm), ["team-a"]);
      }
      assert.match((await ann("pause job other")).stderr, /may not use "other"/);
      assert.match((await ann(`apply -f ${dir}/next.yaml`)).stdout, /may not use "other"/);
      assert.match((await admin("get audit ann")).stdout, /RunJob +team-a /);
    }, { flags: ["--admin-token-file", `${dir}/token`] });
  }));

Deno.test("another user of the machine reads jobs without their logs, and changes none", () =>
  withTempDir((dir) =>
    withNode(async ({ address }) => {
      await Deno.writeTextFile(`${dir}/a.yaml`, jobManifest("a"));
      await runOn(address, `apply -f ${dir}/a.yaml`);
      await runOn(address, "run job a");
      await using other = await OtherUser.relay(address);
      assert.match((await runOn(other.address, "describe job a")).stdout, /Log:\n +hidden from/);
      const changes = ["run job a", "pause job a", "cancel job a", "delete job a", "dismiss a"];
      for (const line of [...changes, `apply -f ${dir}/a.yaml`]) {
        const { stdout, stderr } = await runOn(other.address, line);
        assert.match(stdout + stderr, /PERMISSION_DENIED/, line);
      }
    })
  ));

Deno.test("run job waits through the death of the leader that it has called", () =>
  withCluster({}, async (cluster) => {
    const leader = await cluster.leader();
    const [runner = assert.fail()] = cluster.others(leader);
    const servers = [leader, runner].map(({ addresses }) => addresses.grpc).join(",");
    const source = "{ generate: { rate: 1, count: 8 } }";
    await Deno.writeTextFile(
      `${cluster.dir}/a.yaml`,
      jobManifest("a", `node: ${runner.id}, backoff: 1s`, source),
    );
    assert.equal((await runOn(servers, `apply -f ${cluster.dir}/a.yaml`)).code, 0);
    const running = runOn(servers, "run job a");
    await until("the run has started", async () => {
      const { status } = await leader.client.call(PROTOS.jobs.GetJob, { job_id: "a" });
      return status?.last_run?.status === "running" || undefined;
    });
    await leader.kill();
    const { code, stdout, stderr } = await running;
    assert.equal(code, 0, stderr);
    assert.match(stdout, /^job a, run 1: succeeded/m);
  }));

Deno.test("a restored job has its history and dead letters, and continues where it was", () =>
  withTempDir(async (dir) => {
    const env = { CONVEYOR_STEPS__PATHS: dir };
    await Deno.mkdir(`${dir}/jobs`);
    await Deno.writeTextFile(
      `${dir}/jobs/a.yaml`,
      `
      apiVersion: conveyor.etl/v1
      kind: Job
      metadata: { name: a }
      spec:
        source: { file: "${dir}/in-*.jsonl" }
        steps: [{ filter: "1 / int(record.json.n) >= 0" }]
        sink: { file: ${dir}/out.jsonl }`,
    );
    await Deno.writeTextFile(`${dir}/in-1.jsonl`, '{"n":1}\n{"n":0}\n');
    await withNode(async ({ address, process }) => {
      await process.event("job created");
      assert.equal((await runOn(address, "run job a")).code, 3);
      assert.match((await runOn(address, `backup save ${dir}/x.backup`)).stdout, /, 1 job$/m);
    }, { env, flags: ["--pipelines", `${dir}/jobs`] });

    const dataDir = `${dir}/restored`;
    assert.equal((await runProgram(["restore", `${dir}/x.backup`, "--data-dir", dataDir])).code, 0);
    await Deno.writeTextFile(`${dir}/in-2.jsonl`, '{"n":2}\n');
    const node = await TestNode.start({ env, dataDir });
    try {
      assert.match((await runOn(node.address, "run job a")).stdout, /run 2: .*\(1 delivered/);
      const { stdout } = await runOn(node.address, "describe job a --run 1");
      assert.match(stdout, /^Dead letters: 1;.*^Status: +dead_letters$/ms);
      assert.equal(await Deno.readTextFile(`${dir}/out.jsonl`), '{"n":1}\n{"n":2}\n');
    } finally {
      await node.stop();
    }
  }));

Deno.test("after an edit of the schedule, a period does not replace the file of another one", () =>
  withTempDir((dir) =>
    withNode(async ({ address }) => {
      const apply = async (cron: string, name: string): Promise<string> => {
        const source = `{ file: '${dir}/\${formatTime(period.start, "%H")}.jsonl' }`;
        const sink = `file: { path: '${dir}/out/\${${name}}.jsonl', replace: true }`;
        const manifest = jobManifest("a", `retries: 0, schedule: { cron: "${cron}" }`, source);
        await Deno.writeTextFile(`${dir}/a.yaml`, manifest.replace("stdout: {}", () => sink));
        return (await runOn(address, `apply -f ${dir}/a.yaml`)).stdout;
      };
      const backfill = "run job a --from 2024-01-01 --to 2024-01-02";
      for (const hour of [2, 5]) {
        await Deno.writeTextFile(`${dir}/0${hour}.jsonl`, `{"id":${hour}}\n`);
      }
      await apply("0 2 1 1 *", "date(period.start)");
      assert.equal((await runOn(address, backfill)).code, 0);
      assert.doesNotMatch(await apply("0 5 1 1 *", "date(period.start)"), /node/);
      const refused = await runOn(address, backfill);
      assert.match(refused.stdout + refused.stderr, /also the target of 2024-01-01T02:00:00Z/);
      assert.equal(await Deno.readTextFile(`${dir}/out/2024-01-01.jsonl`), '{"id":2}\n');
      await apply("0 5 1 1 *", 'formatTime(period.start, "%Y-%m-%dT%H%M%S%z")');
      const [remedy = ""] = /run job a --from \S+ --to \S+/
        .exec((await runOn(address, "get problems")).stdout) ?? [];
      assert.equal((await runOn(address, remedy)).code, 0);
      const added = await Deno.readTextFile(`${dir}/out/2024-01-01T050000+0000.jsonl`);
      assert.equal(added, '{"id":5}\n');
    }, { env: { CONVEYOR_STEPS__PATHS: dir } })
  ));
