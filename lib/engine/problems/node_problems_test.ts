import assert from "node:assert/strict";
import { formatProblem, nodeId } from "../../base/mod.ts";
import type { Role } from "../../cluster/node/api.ts";
import { findMissingVoter, findNodeProblems } from "./node_problems.ts";

Deno.test("nodes that are silent, crash, lack a secret or would send no alert are named", () => {
  const members = (["leader", "follower", "follower", "worker", "awaited"] as const).map((
    role,
    i,
  ) => (
    { nodeId: nodeId(i + 1), role, healthy: i !== 2, address: "", matchIndex: 0, lastContact: 0 }
  ));
  const placement = { crashCount: 3, waitMs: 99_500, unfit: [["a", "lacks AUTH"] as const] };
  const problems = findNodeProblems({ nodeId: nodeId(1), leaderId: nodeId(1), members }, [
    { nodeId: nodeId(1), sendsAlerts: false },
    { nodeId: nodeId(2), sendsAlerts: true },
    { nodeId: nodeId(4), sendsAlerts: false, placement },
  ]);
  assert.deepEqual(problems.map(formatProblem), [
    "node 1: has no alerts.url",
    "node 3: does not respond",
    "node 4: has crashed 3 times in a row; other nodes get its partitions for another 100 s",
    "pipeline a, node 4: lacks AUTH",
  ]);
});

Deno.test("two voters are a problem after a removal, until a third one votes", () => {
  const find = (removalCount: number, ...roles: Role[]) => {
    const contact = { healthy: true, address: "", matchIndex: 0, lastContact: 0 };
    const members = roles.map((role, i) => ({ ...contact, nodeId: nodeId(i + 1), role }));
    return findMissingVoter({ members }, removalCount).map(formatProblem);
  };
  assert.deepEqual(find(1, "leader", "follower", "learner", "worker"), [
    "only nodes 1 and 2 vote; the cluster stops if one of them fails",
  ]);
  assert.deepEqual(find(1, "leader", "follower", "follower"), []);
  assert.deepEqual(find(2, "leader"), []);
  assert.deepEqual(find(0, "leader", "follower"), []);
});
