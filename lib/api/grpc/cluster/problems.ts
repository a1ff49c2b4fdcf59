import type { ListProblemsResponse } from "../../../../proto/gen/conveyor_etl/router/ListProblemsResponse.ts";
import type { RouterAdminDefinition } from "../../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import { mayCall } from "../../../base/auth/mod.ts";
import type { Problem } from "../../../base/mod.ts";
import { permissionOf } from "../../table/mod.ts";
import type { CallAccess } from "../rpc/call_access.ts";
import { toWireProblem } from "../rpc/encoding/problem.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { showProblem } from "../rpc/record_texts.ts";

/** RouterAdmin.ListProblems. */
export function addListProblems(
  methods: MethodRegistrar,
  { ListProblems }: RouterAdminDefinition,
  context: HandlerContext,
): void {
  methods.unary(ListProblems, async (_, { access }): Promise<ListProblemsResponse> => {
    const { problems = [] } = await context.problems?.survey() ?? {};
    return { problems: selectVisible(problems, access).map(toWireProblem) };
  });
}

/** Leaves out the problems of pipelines that the client may not see, and the values of records. */
export function selectVisible(problems: readonly Problem[], access: CallAccess): Problem[] {
  const permission = permissionOf("conveyor_etl.router.RouterAdmin/ListProblems");
  const seesPipelines = mayCall(access.identity, permission);
  return problems.filter(({ pipelineId }) =>
    pipelineId === undefined || (seesPipelines && access.mayUse(pipelineId))
  ).map((problem) => showProblem(problem, access));
}
