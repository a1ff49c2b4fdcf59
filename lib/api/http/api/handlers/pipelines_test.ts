import assert from "node:assert/strict";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { ApiContext } from "../handler.ts";
import { PIPELINE_HANDLERS } from "./pipelines.ts";

Deno.test("a pipeline names a node that is missing from its backlog, or from its ledger", async () => {
  const { GetPipeline } = loadProtos().admin;
  const call = (method: typeof GetPipeline) => {
    const response = method === GetPipeline
      ? { config: { id: "p" }, status: { ledger: { unreachable_nodes: [2, 3] } } }
      : { pipelines: [{ id: "p" }], unreachable_nodes: [3, 4] };
    return Promise.resolve(method.responseDeserialize(method.responseSerialize(response)));
  };
  const context = { grpc: { call }, rates: { read: () => 0 } } as unknown as ApiContext;
  const pipeline = await PIPELINE_HANDLERS["GET /api/pipelines/{id}"]({ id: "p" }, context);
  assert.deepEqual(pipeline.unreachable_nodes, [2, 3, 4]);
});
