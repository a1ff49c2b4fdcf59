import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { type Cutover, formatPlan, readCutover } from "../../../operations/mod.ts";
import type { ApiCaller, Handlers } from "../handler.ts";

type CutoverRoute = `POST /api/pipelines/{id}/cutover${"" | "/plan" | "/prepare"}`;

export const CUTOVER_HANDLERS: Handlers<CutoverRoute> = {
  "POST /api/pipelines/{id}/cutover/plan": ({ id }, { grpc }) => call("PlanCutover", id, grpc),
  "POST /api/pipelines/{id}/cutover/prepare": ({ id }, { grpc }) =>
    call("PrepareCutover", id, grpc),
  "POST /api/pipelines/{id}/cutover": ({ id }, { grpc }) => call("FinishCutover", id, grpc),
};

async function call(
  method: `${"Plan" | "Prepare" | "Finish"}Cutover`,
  pipeline_id: string,
  grpc: ApiCaller,
): Promise<Cutover & { readonly sql: string }> {
  const result = await readCutover((onEvent) =>
    grpc.stream(loadProtos().admin[method], { pipeline_id }, onEvent)
  );
  return { ...result, sql: formatPlan(result) };
}
