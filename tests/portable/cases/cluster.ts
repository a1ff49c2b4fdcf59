/** The three nodes of README. */
import assert from "node:assert/strict";
import { freeAddress } from "../../../scripts/ports.ts";
import { retry, until } from "../../support/until.ts";
import type { Case } from "../case.ts";
import { call, listServiceIds, type Node, register, startNode } from "../support/node.ts";
import type { Workspace } from "../support/workspace.ts";

const CHECKPOINT = btoa("total=42");

function startMember(work: Workspace, raft: readonly string[], index: number): Promise<Node> {
  const peers = raft.filter((_, other) => other !== index);
  return startNode(work, {
    dataDir: `node-${index + 1}`,
    flags: [`--node-id=${index + 1}`, `--raft-addr=${raft[index]}`, `--peers=${peers.join(",")}`],
  });
}

/** Returns the index of the leader that `node` knows. */
function findLeader(work: Workspace, node: Node): Promise<number> {
  return until("a leader", async () => {
    const { code, stdout } = await work.attempt(
      "get",
      "cluster",
      "-o",
      "json",
      "--server",
      node.grpc,
    );
    const id = code === 0 ? Number(JSON.parse(stdout).leader_id) : 0;
    return id > 0 ? id - 1 : undefined;
  });
}

/** Repeats the call during an election, but accepts no wrong answer. */
async function assertServices(work: Workspace, node: Node, ids: readonly string[]): Promise<void> {
  let listed: string[] = [];
  await retry("a list of services", async () => listed = await listServiceIds(work, node));
  assert.deepEqual(listed, ids);
}

export const CLUSTER_CASES: readonly Case[] = [
  {
    name: "three nodes answer gRPC calls, and keep their state when the leader is killed",
    async run(work) {
      const raft = [freeAddress(), freeAddress(), freeAddress()];
      const nodes = await Promise.all(raft.map((_, index) => startMember(work, raft, index)));
      await retry("a registration", () => register(work, nodes[0]!, "vat-1"));
      await assertServices(work, nodes[1]!, ["vat-1"]);
      const saved = { service_id: "vat-1", checkpoint_id: "monday", data: CHECKPOINT };
      await retry("a checkpoint", () => call(work, nodes[2]!, "SaveCheckpoint", saved));

      const leader = await findLeader(work, nodes[0]!);
      await nodes[leader]!.process.stop("SIGKILL");
      const survivors = nodes.filter((_, index) => index !== leader);
      await retry("a registration after the kill", () => register(work, survivors[0]!, "vat-2"));
      await assertServices(work, survivors[1]!, ["vat-1", "vat-2"]);
      assert.notEqual(await findLeader(work, survivors[0]!), leader);

      // The next write needs the returned node for its majority, so that node must catch up.
      const returned = await startMember(work, raft, leader);
      await survivors[0]!.process.stop("SIGKILL");
      await retry("a registration after the return", () => register(work, returned, "vat-3"));
      await assertServices(work, returned, ["vat-1", "vat-2", "vat-3"]);
      let checkpoint: { data?: string } = {};
      await retry("the checkpoint", async () => {
        checkpoint = await call(work, returned, "GetCheckpoint", { service_id: "vat-1" });
      });
      assert.equal(checkpoint.data, CHECKPOINT);
    },
  },
];
