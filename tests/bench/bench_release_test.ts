// Benchmarks run and print their tables. Figures are not checked: they depend on the machine.

import assert from "node:assert/strict";
import { needs } from "../support/needs/mod.ts";
import { runDeno } from "../support/nodes.ts";

Deno.test("task bench writes shows throughput and latency through leader and follower", async () => {
  await needs("h2load");
  const { code, stdout, stderr } = await runDeno([
    "task",
    "--quiet",
    "bench",
    "writes",
    "--scale=0.01",
  ]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^write +calls\/s +p50 ms +p99 ms +CPU µs\/call/m);
  for (const write of ["registration", "offset commit"]) {
    for (const role of ["leader", "follower"]) {
      for (const concurrency of [1, 256]) {
        const row =
          `^${write}, ${role}, ${concurrency} at once +[1-9]\\d* +\\d+\\.\\d+ +\\d+\\.\\d+`;
        assert.match(stdout, new RegExp(row, "m"));
      }
    }
  }
});

Deno.test("task bench registry shows rates, latencies and the leases lost in a failover", async () => {
  const args = ["task", "--quiet", "bench", "registry", "--scale=0.01", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^registrations\/s, one at a time +\d+ /m);
  assert.match(stdout, /^discoveries\/s of 10 endpoints, 256 callers +[1-9]\d* /m);
  assert.match(stdout, /^p99 ms to 10 watchers, 1 per connection +\d+\.\d /m);
  assert.match(stdout, /^heartbeats\/s of 100 services, 1 per stream +[1-9]\d* /m);
  assert.match(stdout, /^DNS answers\/s of 10 addresses, 256 callers +[1-9]\d* +[1-9]/m);
  assert.match(stdout, /^leases of 100 lost in the worst failover +\d+ /m);
});

Deno.test("task bench records shows throughput and CPU time per record", async () => {
  const args = ["task", "--quiet", "bench", "records", "--scale=0.01"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^load +records\/s +CPU µs\/record +resident MB/m);
  assert.match(stdout, /^200 bytes, batches of 100 +[1-9]\d* +\d+\.\d/m);
});

Deno.test("task bench webhooks shows the CPU time of early and late requests", async () => {
  const args = ["webhooks", "webhooks:keyed", "--scale=0.01", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(["task", "--quiet", "bench", ...args]);
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/^conveyor( +[1-9]\d*){2} +\d+\.\d+( +[1-9]\d*){2}$/gm)?.length, 2);
});

Deno.test("task bench syslog compares the dropped datagrams with those of rsyslog", async () => {
  await needs("syslog");
  const args = ["task", "--quiet", "bench", "syslog", "--scale=0.01", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/^(conveyor|rsyslog) +[1-9]\d*( +\d+\.\d+){2}$/gm)?.length, 4);
});

Deno.test("task bench steps shows the time of each transform per record", async () => {
  const { code, stdout, stderr } = await runDeno([
    "task",
    "--quiet",
    "bench",
    "steps",
    "--scale=0.01",
  ]);
  assert.equal(code, 0, stderr);
  for (const name of ["filter", "set", "remove", "rename", "mask", "parse", "split"]) {
    assert.match(stdout, new RegExp(`^${name}: .* \\d+\\.\\d +\\d+\\.\\d$`, "m"));
  }
});

Deno.test("task bench shows what closed connections and stopped watches cost", async () => {
  const args = ["task", "--quiet", "bench", "connections", "new_watch", "--scale=0.01"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^plain( +[1-9]\d*){5} +-?\d+\nTLS( +[1-9]\d*){5} +-?\d+$/m);
  assert.match(stdout, /^\d+ +\d+ +\d+\.\d+$/m);
});

Deno.test("task bench shows what a node costs while nothing moves", async () => {
  const args = ["task", "--quiet", "bench", "idle", "blocked", "unread_watches", "--scale=0.01"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^leader of 1, after light use +\d+\.\d+ +[1-9]\d*$/m);
  assert.match(stdout, /^leader of 1, a minute after a file job +\d+\.\d+ +[1-9]\d*$/m);
  assert.match(stdout, /^http sink, closed port +\d+\.\d+ +[1-9]\d* +-$/m);
  assert.match(stdout, /^service, not registered +\d+\.\d+ +[1-9]\d* +\d+\.\d+$/m);
  assert.match(stdout, /^1000 +64 +64 +[1-9]\d* +\d+$/m);
});

Deno.test("task bench compares a whole job with its peers, and two copies with one", async () => {
  const args = [
    "task",
    "--quiet",
    "bench",
    "pipelines:file",
    "copies",
    "--scale=0.002",
    "--rounds=1",
  ];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(
    stdout,
    /^file +conveyor +[1-9]\d* +1\.00 x +\d+\.\d +1\.00 x +[1-9]\d* +1\.00 x +\d+$/m,
  );
  assert.match(stdout, /^one copy +[1-9]\d* +\d+\.\d+ x +\d+\.\d+ +[1-9]\d*$/m);
});

Deno.test("task bench public writes the same records as a plain script", async () => {
  const args = ["task", "--quiet", "bench", "public", "--scale=0.02", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/^\w+:(filter|keep|edit) +script +[1-9]/gm)?.length, 15);
});

Deno.test("task bench runs the jobs on events and logs", async () => {
  const jobs = ["mixed", "new_keys", "flatten", "access_log", "regex_log"];
  const args = [...jobs.map((job) => `pipelines:${job}`), "--scale=0.004", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(["task", "--quiet", "bench", ...args]);
  assert.equal(code, 0, stderr);
  for (const job of jobs) assert.match(stdout, new RegExp(`^${job} +conveyor +[1-9]`, "m"));
});

Deno.test("task bench compares following with loading, and shows the cost of quiet logs", async () => {
  const args = [
    "pipelines:follow",
    "pipelines:multiline_container",
    "logs",
    "--scale=0.01",
    "--rounds=1",
  ];
  const { code, stdout, stderr } = await runDeno(["task", "--quiet", "bench", ...args]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^multiline_container +single +[1-9]\d* +\d+\.\d+ x /m);
  assert.match(stdout, /^follow +loading +[1-9]\d* +\d+\.\d+ x /m);
  assert.match(stdout, /^10 quiet +\d+\.\d+ +10 +[1-9]\d*$/m);
});

Deno.test("task bench compares a mirror with a subscription", async () => {
  await needs("postgres");
  await needs("mariadb");
  const { code, stdout, stderr } = await runDeno([
    "task",
    "--quiet",
    "bench",
    "mirror",
    "verify",
    "cutover",
    "--scale=0.002",
    "--rounds=1",
  ]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^conveyor +[1-9]\d* +1\.00 x +\d+\.\d +\d+\.\d +[1-9]\d*$/m);
  assert.match(stdout, /^subscription +[1-9]\d* +\d+\.\d+ x /m);
  assert.match(stdout, /^2000( +\d+\.\d+){3} +[1-9]\d*$/m);
  assert.match(stdout, /^bigint +verify of 2000 +\d+\.\d+ +checksum query( +\d+\.\d+){2}$/m);
  assert.match(stdout, /^char\(32\) +last step at 4000 +\d+\.\d+ +at 400( +\d+\.\d+){2}$/m);
});

Deno.test("task bench loads a file and exports a table", async () => {
  await needs("postgres");
  const args = ["task", "--quiet", "bench", "copy", "--scale=0.002", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^load +conveyor, no detection +[1-9]\d* +\d+\.\d+ x /m);
  assert.match(stdout, /^export +conveyor +[1-9]\d* +1\.00 x /m);
  for (const job of ["convert_null", "convert_parquet", "load_sqlite_null"]) {
    assert.match(stdout, new RegExp(`^${job} +conveyor +[1-9]`, "m"));
  }
});

Deno.test("task bench lists the benchmarks if the name is unknown", async () => {
  const { code, stderr } = await runDeno(["task", "--quiet", "bench", "unheard"]);
  assert.equal(code, 2);
  assert.match(stderr, /unheard: unknown benchmark; available:\n {2}writes: /);
});

Deno.test("task bench start shows the time of a job with a filled and an empty cache", async () => {
  const { code, stdout, stderr } = await runDeno([
    "task",
    "--quiet",
    "bench",
    "start",
    "--rounds=1",
  ]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^filled +conveyor +\d+\.\d+ +1\.00 x/m);
  assert.match(stdout, /^empty +conveyor +\d+\.\d+ +1\.00 x/m);
});

Deno.test("task bench commands shows the time of each command on a small and a large node", async () => {
  const args = ["task", "--quiet", "bench", "commands", "--scale=0.01", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/^\w[\w ]+ (3 +1|100 +2) +conveyor +[1-9]/gm)?.length, 8);
});

Deno.test("task bench scale shows the gain of a worker and the cost of many pipelines", async () => {
  const args = ["task", "--quiet", "bench", "scale", "--scale=0.02", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(
    stdout,
    /^records\/s without and with a worker, .* before 30 idle +[1-9]\d* +[1-9]\d* +\d/m,
  );
  assert.match(
    stdout,
    /^records\/s without and with a worker, .* after 30 idle +[1-9]\d* +[1-9]\d* +\d/m,
  );
  assert.match(stdout, /^records\/s pushed to a worker, .* version +\S+ +[1-9]\d* /m);
  assert.match(stdout, /^seconds of get pipelines, 4 and 40 pipelines +\d\.\d+ +\d/m);
});

Deno.test("task bench inputs leaves a node with 512 MiB alive", async () => {
  await needs("cgroups");
  const { code, stdout, stderr } = await runDeno(["task", "--quiet", "bench", "inputs"]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^order of 316 KB, .* +delivered +\d+ /m);
  assert.match(stdout, /^the same, not cut +dead letter +\d+ /m);
  assert.doesNotMatch(stdout, /NODE DIED|UNFINISHED|status \d/);
});

Deno.test("task bench jobs compares runs with once, and nodes with and without jobs", async () => {
  const args = ["task", "--quiet", "bench", "jobs", "--scale=0.01", "--rounds=1"];
  const { code, stdout, stderr } = await runDeno(args);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /^slot to start, ms +\d+ /m);
  assert.equal(stdout.match(/ run and once, ms( +[1-9]\d*){2} +\d+\.\d+ x$/gm)?.length, 4);
  assert.match(stdout, /^10 idle jobs and none, MiB( +[1-9]\d*){2} /m);
  assert.match(stdout, /^after 20 runs and 4, MiB( +[1-9]\d*){2} /m);
});
