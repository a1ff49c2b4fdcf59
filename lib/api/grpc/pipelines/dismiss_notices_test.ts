import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { withGrpcServer } from "../../../../tests/support/grpc_server.ts";
import { nodeId } from "../../../base/mod.ts";
import { findLostRecords, WORKING_VERSION } from "../../../cluster/state/mod.ts";
import { pipeline, stage } from "../../../model/pipeline/fixtures_test.ts";

Deno.test("a dismissal clears the notices that were seen, and the losses of built-in sources", () =>
  withGrpcServer(async (grpc) => {
    const { plane, protos: { admin: { DismissNotices } } } = grpc;
    const pipeline_id = "orders";
    assert.equal((await grpc.callError(DismissNotices, { pipeline_id })).code, Code.NOT_FOUND);
    const stages = [stage("own", "source", { builtin: "kafka" }), stage("shared", "source")];
    const partitions = stages.map(({ selector }) => ({
      sourceId: selector.serviceName,
      partition: 0,
      epoch: 0,
    }));
    await plane.propose({ type: "raise_feature_version", version: WORKING_VERSION });
    await plane.propose({ type: "create_pipeline", spec: pipeline({ stages, edges: [] }) });
    await plane.propose({ type: "claim_partitions", nodeId: nodeId(2), partitions });
    await plane.propose({ type: "forget_node", nodeId: nodeId(2) });
    await plane.propose({
      type: "add_notice",
      pipelineId: pipeline_id,
      stageId: "own",
      key: "k",
      message: "gone",
    });

    const first = await grpc.call(DismissNotices, { pipeline_id, up_to: 0 });
    assert.deepEqual(first, { notices: "0", lost_partitions: 1 });
    const lost = findLostRecords(plane.localState).map(({ sourceId }) => sourceId);
    assert.deepEqual(lost, [partitions[1]?.sourceId]);
    const second = await grpc.call(DismissNotices, { pipeline_id });
    assert.deepEqual(second, { notices: "1", lost_partitions: 0 });
  }));
