// How workers join, start again, and are refused.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { freeAddress } from "../../scripts/ports.ts";
import { TestAuthority, tlsFlags } from "../support/certificates.ts";
import { withCluster, withNodes } from "../support/cluster.ts";
import { runProgram } from "../support/nodes.ts";
import { ADMIN_TOKEN } from "../support/secure_node.ts";
import { TestWorker } from "../support/test_worker.ts";
import { withTimeout } from "../support/until.ts";
import { applyManifest, applyPipelines, cli, post, range, Receiver, retryCli } from "./webhooks.ts";
import { expectWorkers, loseWorkers, QUICK_REMOVAL } from "./workers.ts";

async function expectRefusal(
  worker: TestWorker,
  reason: RegExp,
  flags: readonly string[] = [],
): Promise<void> {
  await using process = worker.spawn({ flags });
  const { code } = await withTimeout("the worker is refused", process.exited);
  assert.match(process.describe(), reason);
  assert.equal(code, 1);
}

Deno.test("workers of three voters stop and are destroyed, and nothing is lost", () =>
  loseWorkers(3));

Deno.test("a worker starts before its cluster, and again before and after its removal", () =>
  withNodes({ size: 1 }, async (cluster) => {
    const worker = cluster.createWorker();
    const started = worker.start();
    await worker.process.event("waiting for the cluster");
    await cluster.start();
    assert.equal((await started).id, 1_000_001);
    await worker.process.stop("SIGKILL");
    assert.equal((await worker.start()).id, 1_000_001);
    await worker.stop();
    assert.equal((await worker.start()).id, 1_000_002);
    await expectWorkers(cluster, [worker]);

    const voter = cluster.node(1);
    assert.equal((await voter.status())?.next_node_id, "2");
    assert.match(
      (await cli(voter, "cluster", "add", "1000009", freeAddress())).stderr,
      /reserved for workers/,
    );
    await voter.stop();
    await expectRefusal(
      new TestWorker(voter.dataDir, [voter.addresses.raft], {}),
      /has the data of a voter/,
    );
    const { code } = await worker.process.stop("SIGTERM");
    assert.equal(code, 0);
    await worker.process.event(/stays a member/);
  }));

Deno.test("a worker takes the address of a vanished one, and fails after a pause beyond its removal", () =>
  withCluster({ size: 1, env: QUICK_REMOVAL }, async (cluster) => {
    const flags = ["--raft-addr", freeAddress()];
    await (await cluster.createWorker().start({ flags })).destroy();
    const worker = await cluster.createWorker().start({ flags });
    await expectWorkers(cluster, [worker]);
    worker.process.signal("SIGSTOP");
    await expectWorkers(cluster, []);
    worker.process.signal("SIGCONT");
    assert.equal((await withTimeout("the worker ends", worker.process.exited)).code, 1);
    await expectWorkers(cluster, [await worker.start({ flags })]);
  }));

Deno.test("a worker needs the admin token, and a certificate for its address", () =>
  withNodes({ size: 1 }, async (cluster) => {
    const authority = await TestAuthority.create(join(cluster.dir, "certs"));
    const tokenFlag = async (name: string, token: string): Promise<string> => {
      await Deno.writeTextFile(join(cluster.dir, name), token);
      return `--admin-token-file=${join(cluster.dir, name)}`;
    };
    const token = await tokenFlag("admin", ADMIN_TOKEN);
    const tls = tlsFlags(await authority.node("node"));
    await cluster.node(1).start({ flags: [...tls, token] });
    const worker = cluster.createWorker();
    await expectRefusal(worker, /needs the admin token/, tls);
    await expectRefusal(worker, /needs the admin token/, [
      ...tls,
      await tokenFlag("other", `${ADMIN_TOKEN}2`),
    ]);
    await expectRefusal(worker, /certificate is not valid for 127.0.0.2/, [
      ...tls,
      token,
      "--raft-addr=127.0.0.2:0",
    ]);
    await worker.start({ flags: [...tls, token] });
    await worker.stop();
  }));

Deno.test("pipelines with files stay on the only voter", () =>
  withNodes({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    receiver.status = 200;
    // Only the voter may use the folder.
    const folder = join(cluster.dir, "files");
    await Deno.mkdir(folder);
    await cluster.node(1).start({ env: { CONVEYOR_STEPS__PATHS: folder } });
    const manifest = (name: string, spec: object): string =>
      JSON.stringify({ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name }, spec });
    const names = range(1, 3).map((n) => `hooks-${n}`);
    for (const name of names) {
      const file = { path: join(folder, `${name}.jsonl`) };
      await applyManifest(cluster, manifest(name, { source: { http: {} }, sink: { file } }));
      const sink = { http: { url: receiver.url(name), batch: "json" } };
      await applyManifest(cluster, manifest(`read-${name}`, { source: { file }, sink }));
    }
    const worker = await cluster.createWorker().start();
    for (const name of names) {
      await post(worker, 1, { name });
      await receiver.expect(name, 1);
    }
    const status = await cluster.node(1).status();
    assert.equal(status?.nodes.find((it) => it.is_worker)?.partitions_owned, 0);
    assert.deepEqual(
      worker.process.log.filter((it) => it.level !== "info" && "pipeline" in it),
      [],
    );
    const path = join(cluster.dir, "pinned.yaml");
    const sink = { http: { url: receiver.url("pinned") } };
    await Deno.writeTextFile(
      path,
      manifest("pinned", { node: worker.id, source: { http: {} }, sink }),
    );
    assert.match((await cli(cluster.node(1), "apply", "-f", path)).stdout, /is a worker/);
  }));

Deno.test("the restored directory of a voter has the records of its workers, and takes new workers", () =>
  withCluster({ size: 1 }, async (cluster) => {
    await using receiver = new Receiver();
    const voter = cluster.node(1);
    const worker = await cluster.createWorker().start();
    const names = ["a", "b"];
    await applyPipelines(cluster, receiver, { a: "{ http: {} }", b: "{ http: {} }" });
    for (const name of names) await post(worker, 1, { name });
    await retryCli(voter, "backup", "save", join(cluster.dir, "cluster.backup"));
    await Promise.all([worker.dispose(), voter.kill()]);
    const old = `${voter.dataDir}-old`;
    await Deno.rename(voter.dataDir, old);
    const { code, stderr } = await runProgram(["restore", old, "--data-dir", voter.dataDir]);
    assert.equal(code, 0, stderr);
    receiver.status = 200;
    await voter.restart();
    for (const name of names) await receiver.expect(name, 1);
    await expectRefusal(worker, /belongs to cluster/);
    await worker.destroy();
    await expectWorkers(cluster, [await worker.start()]);
    assert.equal(worker.id, 1_000_002);
  }));
