import { ConveyorError } from "../../../base/mod.ts";
import { refusalError } from "../introduction.ts";
import type { Introduction } from "../transport.ts";
import type { PortContext, SocketTracker } from "./context.ts";
import { dial, type DialResult } from "./dial.ts";

/** Implements `RaftPort.sendIntroduction`. */
export function sendIntroduction(
  address: string,
  own: Introduction,
  signal: AbortSignal,
  context: PortContext,
  sockets: SocketTracker,
): Promise<Introduction> {
  return new Promise((resolve, reject) => {
    const onAbort = () => {
      cancel();
      reject(new ConveyorError("cancelled", "introduction cancelled"));
    };
    if (signal.aborted) {
      return reject(new ConveyorError("cancelled", "introduction cancelled"));
    }
    const purpose = { type: "introduction", introduction: own } as const;
    const cancel = dial(address, purpose, context, sockets, (result) => {
      signal.removeEventListener("abort", onAbort);
      const outcome = outcomeOf(address, result);
      if (outcome instanceof ConveyorError) reject(outcome);
      else resolve(outcome);
    });
    signal.addEventListener("abort", onAbort);
  });
}

function outcomeOf(address: string, result: DialResult): Introduction | ConveyorError {
  switch (result.type) {
    case "failed":
      return new ConveyorError("unavailable", `cannot reach ${address}: ${result.reason}`);
    case "refused":
      return refusalError(address, result.refusal);
    case "welcome": {
      result.connection.close("closed");
      const { purpose } = result;
      return purpose.type === "introduction" ? purpose.introduction : new ConveyorError(
        "unavailable",
        `cannot reach ${address}: unexpected response to the hello`,
      );
    }
  }
}
