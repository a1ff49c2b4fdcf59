import type { Cancel } from "../../base/mod.ts";
import type { StepContext } from "../../steps/step.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

const REASON_CHARS = 300;
const KEY = "refused";

/** Reports refused requests, since many senders report them nowhere. They become advice once requests succeed again. */
export class Refusals {
  #count = 0;
  /** The latest refusal, until it becomes advice. */
  #open: { readonly text: string; isRecent: boolean; needsSuccess: boolean } | undefined;
  #timers: readonly Cancel[] = [];

  constructor(private readonly context: Pick<StepContext, "clock" | "timers" | "status">) {}

  add(status: number, reason: string): void {
    const { context } = this;
    const at = new Date(context.clock.wall()).toISOString().replace(/\.\d+/, "");
    const count = ++this.#count === 1 ? "1 request was" : `${this.#count} requests were`;
    const cause = reason.slice(0, REASON_CHARS);
    const text = `${count} refused, the last at ${at} with status ${status}: ${cause}`;
    const remedy = `${remedyOf(status)} (status ${status}), then have the requests repeated`;
    context.status.report({ kind: "warning", code: "posts_refused", key: KEY, text, remedy });
    // After status 503, the sender can succeed on another node.
    const open = { text, isRecent: true, needsSuccess: status !== 503 };
    this.#open = open;
    for (const cancel of this.#timers) cancel();
    this.#timers = [
      context.timers.after(HTTP_STEP_LIMITS.refusalShownMs, () => this.clear()),
      context.timers.after(HTTP_STEP_LIMITS.refusalRecentMs, () => {
        open.isRecent = false;
        this.#settle();
      }),
    ];
  }

  onAccepted(): void {
    if (this.#open === undefined) return;
    this.#open.needsSuccess = false;
    this.#settle();
  }

  clear(): void {
    for (const cancel of this.#timers) cancel();
    this.#count = 0;
    this.#open = undefined;
    this.context.status.report({ kind: "warning", key: KEY, text: undefined });
  }

  #settle(): void {
    if (this.#open === undefined || this.#open.isRecent || this.#open.needsSuccess) return;
    const { text } = this.#open;
    this.#open = undefined;
    this.context.status.report({ kind: "warning", code: "posts_refused_earlier", key: KEY, text });
  }
}

function remedyOf(status: number): string {
  if (status === 503) {
    return "correct the other problems, such as a full pipeline or an absent node";
  }
  return status === 401 || status === 403 ? "correct the token or signature" : "correct the sender";
}
