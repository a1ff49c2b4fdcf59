// The container image, which has only the program, its libraries and licenses.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { filesBelow } from "../../scripts/files.ts";
import { TextLineStream } from "../../scripts/cluster/lines.ts";
import { run } from "../support/commands.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { crun, type Image, withImage, writeBundle } from "../support/image.ts";
import { needs } from "../support/needs/mod.ts";
import { binaryInfo, type CommandResult, PROTOS, runCommand } from "../support/nodes.ts";
import { withTempDir } from "../support/nodes.ts";
import { freeAddress } from "../../scripts/ports.ts";
import { registerRequest } from "../support/requests.ts";
import { assertManual } from "./manual.ts";
import { assertNotices } from "./notices.ts";
import { RUN_ENDED, writeScheduledJob } from "./scheduled_run.ts";

const LICENSES = {
  "LICENSE": /Apache License/,
  "THIRD_PARTY_NOTICES.txt": /^Third-party notices/,
  "glibc/copyright": /GNU C Library/,
  "glibc/LGPL-2.1": /GNU LESSER GENERAL PUBLIC LICENSE/,
  "libgcc/copyright": /GCC RUNTIME LIBRARY EXCEPTION/,
  "libgcc/GPL-3": /GNU GENERAL PUBLIC LICENSE/,
};

/** Runs a container and waits for its end. */
function runContainer(image: Image, data: string, args: readonly string[]): Promise<CommandResult> {
  return withTempDir(async (folder) => {
    await writeBundle(folder, image, data, args);
    return await runCommand(crun(folder, `conveyor-test-${crypto.randomUUID()}`));
  });
}

/** Resolves with the first line of the node's log that contains `text`. */
type AwaitLine = (text: string) => Promise<string>;

/** Runs a node in a container while `body` runs, and stops it with SIGTERM. */
function withContainer(
  image: Image,
  data: string,
  args: readonly string[],
  body: (awaitLine: AwaitLine) => Promise<void>,
): Promise<void> {
  return withTempDir(async (folder) => {
    await writeBundle(folder, image, data, ["--node-id=1", "--http-addr=127.0.0.1:0", ...args]);
    const [program = "", ...rest] = crun(folder, `conveyor-test-${crypto.randomUUID()}`);
    const child = new Deno.Command(program, { args: rest, stdout: "piped", stdin: "null" }).spawn();
    const lines: string[] = [];
    const reader = child.stdout.pipeThrough(new TextLineStream()).getReader();
    const next = async () => {
      const { value, done } = await reader.read();
      if (value !== undefined) lines.push(value);
      return !done;
    };
    const awaitLine: AwaitLine = async (text) => {
      for (;;) {
        const found = lines.find((line) => line.includes(text));
        if (found !== undefined) return found;
        assert.ok(await next(), lines.join("\n"));
      }
    };
    try {
      await awaitLine("serving");
      await body(awaitLine);
    } finally {
      child.kill("SIGTERM");
      while (await next());
      assert.equal((await child.status).code, 0, lines.join("\n"));
    }
  });
}

async function testContainer(image: Image): Promise<void> {
  await withTempDir(async (data) => {
    const [uid = 0, gid = 0] = image.config.User.split(":").map(Number);
    await Deno.chown(data, uid, gid);
    assertNotices(await runContainer(image, data, ["licenses"]));
    await assertManual((...args) => runContainer(image, data, args));
    const address = freeAddress();
    const args = [`--listen-addr=${address}`, "--raft-addr=127.0.0.1:0"];
    const health = () => runContainer(image, data, ["health", `--server=${address}`]);
    assert.equal((await health()).code, 1);
    await withContainer(image, data, args, async () => {
      using client = new GrpcClient(address);
      const { success } = await client.call(PROTOS.registry.Register, registerRequest("a"));
      assert.ok(success);
      const { code, stdout } = await health();
      assert.deepEqual([code, stdout], [0, `${address}: serving\n`]);
    });
    // A new container continues with the data in the volume.
    await writeScheduledJob(join(data, "scheduled"));
    await withContainer(
      image,
      data,
      [...args, "--pipelines=/data/scheduled"],
      async (awaitLine) => {
        assert.match(await awaitLine(RUN_ENDED), /succeeded/);
        using client = new GrpcClient(address);
        const { services } = await client.call(PROTOS.registry.ListServices, {});
        assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["a"]);
      },
    );
  });
}

Deno.test("the image has only the program, its libraries and licenses, and runs unprivileged with a read-only root", async () => {
  await needs("containers", "mount");
  await withImage(async (image) => {
    const { config, root } = image;
    assert.match(config.User, /^[1-9]\d*:[1-9]\d*$/);
    assert.deepEqual(Object.keys(config.Volumes), ["/data"]);
    assert.deepEqual(config.Healthcheck?.Test, ["CMD", ...config.Entrypoint, "health"]);
    const info = await binaryInfo();
    assert.equal(config.Labels["org.opencontainers.image.version"], info?.version);
    assert.equal(config.Labels["org.opencontainers.image.revision"], info?.commit);
    const libraries = filesBelow(root).filter((path) =>
      !/^((usr\/local\/bin\/)?conveyor-etl-router$|deno\.json$|licenses\/|opt\/conveyor-etl-router\/)/
        .test(path)
    );
    assert.ok(libraries.every((path) => /^(usr\/)?lib(64)?\/.*\.so/.test(path)), libraries.join());
    assert.ok(libraries.length <= 8, libraries.join());
    assert.equal(
      await run("stat", "--format=%u:%g %a", join(root, "data"), join(root, "tmp")),
      "65532:0 775\n0:0 1777\n",
    );
    assert.equal((await Deno.stat(root)).uid, 0);
    for (const [file, text] of Object.entries(LICENSES)) {
      assert.match(await Deno.readTextFile(join(root, "licenses", file)), text, file);
    }
    await testContainer(image);
  });
});
