// A node without tokens on a system whose sockets do not tell their user.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { NodeProcess } from "../../../scripts/node_process.ts";
import { assertMode } from "../../support/file_modes.ts";
import { PROTOS, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { WITHOUT_SOCKET_OWNERS } from "../../support/without_socket_owners.ts";
import { assertSeesNoRecord, CARD, makeDeadLetter } from "./failing_pipeline.ts";

/** The environment of a user whose files are in `dir`. */
function userIn(dir: string): Record<string, string> {
  return { XDG_STATE_HOME: dir, LOCALAPPDATA: dir };
}

async function withOwnersNode(body: (node: TestNode, dir: string) => Promise<void>): Promise<void> {
  await withTempDir(async (dir) => {
    const env = { ...userIn(join(dir, "ann")), CONVEYOR_SECURITY__INSECURE: "false" };
    const node = await TestNode.start({
      dataDir: join(dir, "data"),
      env,
      program: WITHOUT_SOCKET_OWNERS,
    });
    try {
      await body(node, dir);
    } finally {
      await node.crash();
    }
  });
}

Deno.test("the commands of the node's user find its token, and those of others are refused", () =>
  withOwnersNode(async (node, dir) => {
    const url = `http://${(await node.process.event("serving")).http}`;
    const { message } = await node.process.event(/^open the web page/);
    const [, path = ""] = /with the token in (.+)$/.exec(message) ?? [];
    const token = (await Deno.readTextFile(path)).trim();
    assert.ok(!node.process.describe().includes(token), "a log that is no terminal has no token");
    await makeDeadLetter(url, { authorization: `Bearer ${token}` });
    await assertSeesNoRecord(url);
    await assertSeesNoRecord(url, { authorization: "Bearer wrong" });

    const list = (user: string, server: string): ReturnType<typeof runProgram> =>
      runProgram(["dead", "export", "orders", "--server", server], {
        env: userIn(join(dir, user)),
      });
    for (const server of [node.address, node.address.replace("127.0.0.1", "localhost")]) {
      const { stdout, stderr } = await list("ann", server);
      assert.ok(stdout.includes(CARD), stderr);
    }
    const refused = await list("bob", node.address);
    assert.deepEqual([refused.code, refused.stdout], [1, ""]);
    assert.match(refused.stderr, /only the user who runs it/);

    await assertMode(path, 0o600);
    await assertMode(join(path, ".."), 0o700);
    await node.stop();
    await assert.rejects(Deno.stat(path), Deno.errors.NotFound);
  }));

Deno.test("only the nodes of the same user join through the Raft port", () =>
  withOwnersNode(async (node, dir) => {
    const { raft } = await node.process.event("serving");
    const startWorker = (user: string): NodeProcess =>
      NodeProcess.exec([
        ...WITHOUT_SOCKET_OWNERS.command,
        ...[
          "--worker",
          "--log-format=json",
          `--peers=${raft}`,
          `--data-dir=${join(dir, user, "data")}`,
        ],
        ...["listen", "raft", "http"].map((port) => `--${port}-addr=127.0.0.1:0`),
      ], userIn(join(dir, user)));
    await using foreign = startWorker("bob");
    const outcome = await Promise.any([
      node.process.event(/cannot accept/),
      foreign.event("serving"),
    ]);
    assert.match(String(outcome.reason), /does not know/);
    await using own = startWorker("ann");
    await own.event("serving");
    assert.equal((await node.call(PROTOS.admin.GetClusterStatus, {})).nodes.length, 2);
  }));
