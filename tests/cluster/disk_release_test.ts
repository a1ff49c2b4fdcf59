// Full and failing disks under load: the node stops with an error, and restarts without data loss once
// the disk works.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { needs } from "../support/needs/mod.ts";
import { registerRequest } from "../support/requests.ts";
import { fillDisk, withSmallDisk } from "../support/storage/small_disk.ts";
import { withTimeout } from "../support/until.ts";
import { logRecovery } from "./load/report.ts";
import { type Load, withLoad } from "./load/load.ts";

const DISK_BYTES = 24 << 20;

/** Checks that the node stops with exit code 1 and this error. */
async function assertFailed(node: ClusterNode, message: RegExp): Promise<void> {
  const { code, log, errors } = await node.waitForExit();
  // The audit log is on the same disk, and its write can fail later. That stops no node.
  const last =
    log.findLast(({ level, message }) =>
      level === "error" && message !== "cannot write the audit log"
    )?.message ?? "";
  assert.equal(code, 1, node.process.describe());
  assert.match(last, message);
  assert.equal(errors, "", "unexpected output on stderr");
}

/** Lets a node fail and restarts it. Writes continue meanwhile. */
async function failAndRestart(
  { load, node, name }: { load: Load; node: ClusterNode; name: string },
  startFault: () => Promise<unknown>,
  endFault: () => Promise<void>,
): Promise<void> {
  await load.waitForWrites(10);
  await startFault();
  await assertFailed(node, /cannot be (written|stored)|disk is full|disk I\/O error/i);
  logRecovery(name, await load.waitForWrites(20));
  await endFault();
  await node.restart();
  await load.waitForWrites(20);
}

/** Runs `body` with a follower and then with the leader. */
async function forEachRole(
  cluster: TestCluster,
  body: (node: ClusterNode, role: string) => Promise<void>,
): Promise<void> {
  await body(await cluster.follower(), "follower");
  await body(await cluster.leader(), "leader");
}

Deno.test("a follower and the leader survive a full disk", async () => {
  const dirs: string[] = [];
  const body = () =>
    withCluster(
      { dataDir: (id) => `${dirs[id - 1]}/data` },
      (cluster) =>
        withLoad(cluster, async (load) => {
          await forEachRole(cluster, async (node, role) => {
            const dir = dirs[node.id - 1]!;
            await failAndRestart(
              { load, node, name: `full disk of the ${role}` },
              () => fillDisk(dir),
              () => Deno.remove(`${dir}/filler`),
            );
          });
        }),
    );
  const nested = (left: number): Promise<void> =>
    withSmallDisk(DISK_BYTES, async (dir) => {
      dirs.push(dir);
      if (left === 1) await body();
      else await nested(left - 1);
    });
  await nested(3);
});

Deno.test("a node that starts with a full disk fails, and starts once there is space", async () => {
  await withSmallDisk(DISK_BYTES, async (dir) => {
    await withCluster(
      { dataDir: (id) => id === 3 ? `${dir}/data` : undefined },
      async (cluster) => {
        const [one, , three] = cluster.nodes;
        await three!.stop();
        await one!.client.call(PROTOS.registry.Register, registerRequest("a"));
        await fillDisk(dir);
        three!.spawn({ peers: null });
        const ended = await Promise.race([
          three!.process.exited,
          three!.process.address().then(() => "serves" as const, () => three!.process.exited),
        ]);
        // The node can also start and fail at its first write.
        const { code } = ended === "serves" ? await three!.waitForExit() : ended;
        assert.equal(code, 1, three!.process.describe());
        await Deno.remove(`${dir}/filler`);
        await three!.restart();
        const { services } = await three!.client.call(PROTOS.registry.ListServices, {});
        assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["a"]);
      },
    );
  });
});

/** Makes every fsync of the node fail or hang. Call the result after the node has stopped. */
async function injectSyncs(
  { process }: ClusterNode,
  fault: "error=EIO" | "delay_enter=600s",
): Promise<() => Promise<void>> {
  const calls = "fsync,fdatasync";
  const strace = new Deno.Command("strace", {
    args: [
      ...["-f", "-p", String(process.pid), "-o", "/dev/null"],
      ...["-e", `trace=${calls}`, "-e", `inject=${calls}:${fault}`],
    ],
    stderr: "piped",
    stdout: "null",
  }).spawn();
  const reader = strace.stderr.pipeThrough(new TextDecoderStream()).getReader();
  let output = "";
  while (!/attached/.test(output)) {
    const { value = "", done } = await withTimeout("strace attaches", reader.read());
    output += value;
    if (done) throw new Error(`strace: ${output}`);
  }
  return async () => {
    // It would wait for the end of a delay, even if the node has been killed.
    if (fault !== "error=EIO") strace.kill("SIGKILL");
    while (!(await reader.read()).done);
    await strace.status;
  };
}

Deno.test("a leader whose disk hangs hands over", async () => {
  await needs("strace");
  await withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      const leader = await cluster.leader();
      const ended = await injectSyncs(leader, "delay_enter=600s");
      logRecovery("hanging disk of the leader", await load.waitForWrites(20));
      await Promise.all([leader.kill(), ended()]);
      await leader.restart();
    }));
});

Deno.test("a follower and the leader survive failing fsync calls", async () => {
  await needs("strace");
  await withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      await forEachRole(cluster, async (node, role) => {
        let ended = () => Promise.resolve();
        await failAndRestart(
          { load, node, name: `failing fsync of the ${role}` },
          async () => void (ended = await injectSyncs(node, "error=EIO")),
          () => ended(),
        );
      });
    }));
});
