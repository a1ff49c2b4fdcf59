import { CLI_LIMITS, type Millis, type Timers } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Probe } from "./probes.ts";

export type CheckResult =
  | { readonly kind: "passes" }
  | { readonly kind: "fails"; readonly reason: string };

export type CheckerOptions = {
  readonly probe: Probe;
  readonly timers: Timers;
  readonly intervalMs: Millis;
  readonly timeoutMs: Millis;
  /** After a check has passed, fewer failures in a row are not reported. */
  readonly failureLimit: number;
};

/** A server that starts is listed soon, also with a long interval. */
const STARTUP_INTERVAL_MS: Millis = 250;

/** Only a major collection frees Deno's native copy of an HTTP/2 request, and an idle heap has none. */
const CHECKS_PER_COLLECTION = 100;

/** Checks until `stop` is aborted. Reports the first result, and each that differs from the last. */
export async function checkRepeatedly(
  options: CheckerOptions,
  onChange: (result: CheckResult) => void,
  stop: AbortSignal,
): Promise<void> {
  const { timers, intervalMs, failureLimit } = options;
  let pauseMs = Math.min(intervalMs, STARTUP_INTERVAL_MS);
  let last: string | undefined;
  let failureCount = failureLimit;
  for (let count = 1; !stop.aborted; count++) {
    if (count % CHECKS_PER_COLLECTION === 0) (globalThis as { gc?: () => void }).gc?.();
    const result = await checkOnce(options);
    if (stop.aborted) return;
    if (result.kind === "passes") pauseMs = intervalMs;
    failureCount = result.kind === "passes" ? 0 : failureCount + 1;
    const isTolerated = result.kind === "fails" && failureCount < failureLimit;
    if (!isTolerated && JSON.stringify(result) !== last) {
      last = JSON.stringify(result);
      onChange(result);
    }
    await sleep(timers, pauseMs, stop).catch(() => {});
  }
}

export async function checkOnce(
  { probe, timers, timeoutMs }: CheckerOptions,
): Promise<CheckResult> {
  const timeout = new AbortController();
  const cancel = timers.after(timeoutMs, () => timeout.abort());
  try {
    await probe(timeout.signal);
    return { kind: "passes" };
  } catch (error) {
    const reason = timeout.signal.aborted
      ? `no answer within ${timeoutMs / 1_000} s`
      : causeOf(error);
    return { kind: "fails", reason: reason.slice(0, CLI_LIMITS.checkReasonLength).toWellFormed() };
  } finally {
    cancel();
  }
}

/** Leaves out the URL, which can have a secret, and the client's port, which differs each time. */
function causeOf(error: unknown): string {
  const { message } = error instanceof Error && error.cause instanceof Error
    ? error.cause
    : error as Error;
  return message.replace(/^error sending request .*\): /s, "").replace(/ \(os error \d+\)/, "");
}
