// The binary in a chroot with only a libc, a read-only root and an unprivileged user.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { NodeProcess } from "../../scripts/node_process.ts";
import { prepareContext } from "../../scripts/image/context.ts";
import { readNativeProgram } from "../../scripts/image/programs.ts";
import { filesBelow } from "../../scripts/files.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { run } from "../support/commands.ts";
import { assertAnswersDns } from "../support/dns.ts";
import { needs } from "../support/needs/mod.ts";
import { PROTOS, runCommand, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { binaryUnderTest } from "./binary.ts";

const UNPRIVILEGED_ID = 65_534;

/** Changes to a read-only root with `data` mounted in it, and drops all privileges. */
const JAIL = `root=$1; data=$2; shift 3
mount --bind "$root" "$root" &&
mount --rbind /proc "$root/proc" &&
mount --bind "$data" "$root/data" &&
mount -o remount,bind,ro "$root" &&
DENO_DIR=/nonexistent exec chroot --userspec=${UNPRIVILEGED_ID}:${UNPRIVILEGED_ID} "$root" /conveyor-etl-router "$@"`;

/** Returns the prefix of a command that starts with the path of the binary. */
const jail = (root: string, data: string) => [
  ...["unshare", "--mount", "sh", "-c", JAIL, "--", root, data],
];

Deno.test("the binary runs unprivileged with only a libc and a read-only root, and survives a crash", async () => {
  await needs("mount");
  const binary = binaryUnderTest();
  await withTempDir(async (dir) => {
    await prepareContext(dir, await readNativeProgram(binary));
    const [root, data] = [join(dir, "root"), join(dir, "volume", "data")];
    await Deno.mkdir(join(root, "proc"));
    await Deno.mkdir(join(root, "data"));
    await Deno.mkdir(join(root, "etc"));
    // Container runtimes write this file. With it names resolve without more libraries.
    await Deno.writeTextFile(join(root, "etc", "hosts"), "127.0.0.1 the-node\n");
    for (const path of [dir, root]) await Deno.chmod(path, 0o755);
    await Deno.chown(data, UNPRIVILEGED_ID, UNPRIVILEGED_ID);
    const files = filesBelow(root);
    const under = jail(root, data);
    for (const round of [1, 2]) {
      const flags = ["--data-dir", "/data", "--http-addr", "", "--dns-addr", "127.0.0.1:0"];
      await using node = NodeProcess.start({ dataDir: "/data", commandPrefix: under, flags });
      const address = await node.address();
      const status = await run("cat", `/proc/${node.pid}/status`);
      assert.match(status, new RegExp(`^Uid:\\t${UNPRIVILEGED_ID}\\t`, "m"));
      await assertAnswersDns(node);
      using client = new GrpcClient(address);
      const { success } = await client.call(
        PROTOS.registry.Register,
        registerRequest(`s${round}`),
      );
      assert.ok(success);
      const { services } = await client.call(PROTOS.registry.ListServices, {});
      assert.equal(services.length, round);
      const named = address.replace("127.0.0.1", "the-node");
      const health = await runCommand([...under, binary, "health", "--server", named]);
      assert.deepEqual([health.code, health.stdout], [0, `${named}: serving\n`], health.stderr);
      await node.stop("SIGKILL");
    }
    assert.deepEqual(filesBelow(root), files);
  });
});

Deno.test("the binary runs in any directory without creating files", async () => {
  const binary = binaryUnderTest();
  await withTempDir(async (dir) => {
    const { code, stdout, stderr } = await runCommand([binary, "version", "-o", "json"], {
      cwd: dir,
    });
    assert.deepEqual([code, stderr], [0, ""]);
    const info = JSON.parse(stdout);
    assert.match(info.commit, /^([0-9a-f]{12}|unknown)$/);
    assert.equal(info.runtime, "release");
    assert.deepEqual(filesBelow(dir), []);
  });
});
