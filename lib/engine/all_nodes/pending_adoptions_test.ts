import assert from "node:assert/strict";
import { nodeId } from "../../base/mod.ts";
import { STATUS } from "../buffer/mod.ts";
import { TestCluster } from "../ownership/fixtures_test.ts";
import { sequences } from "../fixtures_test.ts";
import { ClusterDeadLetters } from "./cluster_dead_letters.ts";
import { MemberCalls } from "./member_calls.ts";
import { MemberRequestHandler, type MemberRequestOptions } from "./member_requests.ts";

Deno.test("a discard names the removed node whose dead letters are not adopted yet", async () => {
  const test = await TestCluster.start(4);
  await test.allowCopies();
  await test.push(1, sequences(1, 3));
  void test.node(1).finish(test.node(1).take()!, STATUS.dead);
  await test.time.advance(1_000);
  // The adoption waits for node 4, until that counts as absent.
  test.kill(1);
  test.kill(4);
  await test.remove(1);

  const { router: records, member: plane } = test.node(2);
  const node = { records, plane, nodeId: nodeId(2), timers: test.time, balancer: {} };
  const handler = new MemberRequestHandler(node as unknown as MemberRequestOptions, {} as never);
  const calls = new MemberCalls({ ...node, handlers: handler.createHandlers() });
  calls.nodeIds = () => Promise.resolve([node.nodeId]);
  const discard = async () => {
    const result = new ClusterDeadLetters(calls, records)
      .discardDeadLetters({ pipelineId: "p", stageId: "" }, undefined, {});
    await test.time.advance(20_000);
    return await result;
  };
  assert.deepEqual(await discard(), { count: 0, next: "", unreachable: [1] });
  assert.deepEqual(await discard(), { count: 3, next: "", unreachable: [] });
});
