import { isOtherUser, requireOwner } from "../../../base/auth/mod.ts";
import { ConveyorError } from "../../../base/mod.ts";
import {
  checkPipelineCommand,
  type DeletePipeline,
  type UpdatePipeline,
} from "../../../cluster/state/mod.ts";
import { isBuiltInObject } from "../rpc/built_in_objects.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";

/**
 * Limits the command of another user to the version that has no built-in steps. Otherwise a client that repeats
 * its call would hit the pipeline that the node's user applies between the check and the commit.
 */
export async function pinVersion<Command extends UpdatePipeline | DeletePipeline>(
  { plane }: Pick<HandlerContext, "plane">,
  command: Command,
  { access: { identity }, signal }: Call,
): Promise<Command> {
  if (!isOtherUser(identity)) return command;
  const pipelineId = command.type === "update_pipeline" ? command.spec.id : command.pipelineId;
  return await plane.read((state) => {
    if (isBuiltInObject(state, { pipelineId })) requireOwner(identity, "change built-in steps");
    const refusal = checkPipelineCommand(state.pipelines, command);
    // The handler reports a pipeline that is still enabled in its response.
    if (refusal !== undefined && refusal.code !== "failed_precondition") {
      throw new ConveyorError(refusal.code, refusal.message);
    }
    return { ...command, expectedVersion: BigInt(state.pipelines.get(pipelineId)?.version ?? 0) };
  }, { consistency: "linearizable", signal });
}
