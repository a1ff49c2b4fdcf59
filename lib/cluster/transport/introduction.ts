import { ConveyorError, type NodeId } from "../../base/mod.ts";
import type { Refusal } from "./frames/frame.ts";
import type { Introduction } from "./transport.ts";

export type IntroductionHandler = (other: Introduction) => Introduction;

export type IntroductionReply =
  | { readonly type: "accepted"; readonly introduction: Introduction }
  | { readonly type: "refused"; readonly refusal: Refusal };

/** Handles the introduction `other` on node `self`. `onFailure` receives unexpected errors. */
export function answerIntroduction(
  self: NodeId,
  handler: IntroductionHandler | undefined,
  other: Introduction,
  onFailure: (error: unknown) => void,
): IntroductionReply {
  if (handler === undefined) {
    return refuse("not_ready", `node ${self} is not ready to form a cluster yet`);
  }
  try {
    return { type: "accepted", introduction: handler(other) };
  } catch (error) {
    if (!(error instanceof ConveyorError)) {
      onFailure(error);
      return refuse("introduction", `node ${self} failed to handle the introduction`);
    }
    return refuse(error.code === "unavailable" ? "not_ready" : "introduction", error.message);
  }
}

function refuse(reason: Refusal["reason"], message: string): IntroductionReply {
  return { type: "refused", refusal: { reason, message } };
}

/** The error for a node whose introduction to `address` was refused. */
export function refusalError(address: string, { reason, message }: Refusal): ConveyorError {
  const code = reason === "not_ready" ? "unavailable" : "failed_precondition";
  return new ConveyorError(code, `${address}: ${message}`);
}
