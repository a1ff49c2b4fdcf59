import type { Cancel } from "../../base/mod.ts";
import type { StepContext } from "../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

const REASON_CHARS = 300;

/** Shows refused requests as a warning of the source: many senders report them nowhere. */
export class Refusals {
  #count = 0;
  #cancelExpiry: Cancel | undefined;

  constructor(private readonly context: Pick<StepContext, "clock" | "timers" | "status">) {}

  add(status: number, reason: string): void {
    const { context } = this;
    const at = new Date(context.clock.wall()).toISOString().replace(/\.\d+/, "");
    const count = ++this.#count === 1 ? "1 request was" : `${this.#count} requests were`;
    context.status.report({
      kind: "warning",
      code: "input_refused",
      key: "refused",
      text: `${count} refused, the last at ${at} with status ${status}: ${
        reason.slice(0, REASON_CHARS)
      }`,
    });
    this.#cancelExpiry?.();
    this.#cancelExpiry = context.timers.after(HTTP_STEP_LIMITS.refusalShownMs, () => this.clear());
  }

  clear(): void {
    this.#cancelExpiry?.();
    this.#count = 0;
    this.context.status.report({ kind: "warning", key: "refused", text: undefined });
  }
}
