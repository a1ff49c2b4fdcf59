import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { type Cutover, formatPlan, readCutover } from "../../../operations/mod.ts";
import type { ApiCaller, Handlers } from "../handler.ts";

type Input = {
  readonly id: string;
  readonly strict?: boolean | undefined;
  readonly incremental?: boolean | undefined;
  readonly keep_schema?: boolean | undefined;
  readonly accept?: string[] | undefined;
};

export const CUTOVER_HANDLERS = {
  "POST /api/pipelines/{id}/cutover/plan": (input, { grpc }) => call("PlanCutover", input, grpc),
  "POST /api/pipelines/{id}/cutover/prepare": (input, { grpc }) =>
    call("PrepareCutover", input, grpc),
  "POST /api/pipelines/{id}/cutover": (input, { grpc }) => call("FinishCutover", input, grpc),
} satisfies Partial<Handlers>;

async function call(
  method: `${"Plan" | "Prepare" | "Finish"}Cutover`,
  { id, strict = false, accept = [], incremental = false, keep_schema = false }: Input,
  grpc: ApiCaller,
): Promise<Cutover & { readonly sql: string }> {
  const result = await readCutover((onEvent) =>
    grpc.stream(
      loadProtos().admin[method],
      { pipeline_id: id, strict, accept, incremental, keep_schema },
      onEvent,
    )
  );
  return { ...result, sql: formatPlan(result) };
}
