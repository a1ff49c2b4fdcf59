import { ALERT_LIMITS, messageOf, type Timers } from "../../base/mod.ts";
import type { AlertMessage } from "./alert_message.ts";

/** Posts the message, or sends a GET without one. Returns why that has failed, without any part of the URL. */
export async function callReceiver(
  url: string,
  message: AlertMessage | undefined,
  timers: Timers,
  stopping?: AbortSignal,
): Promise<string | undefined> {
  const timeout = new AbortController();
  const abort = (): void => timeout.abort();
  const cancel = timers.after(ALERT_LIMITS.requestMs, abort);
  stopping?.addEventListener("abort", abort);
  const post = message &&
    {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(message),
    };
  try {
    // A redirect would turn the POST into a GET, which succeeds without the message.
    const response = await fetch(url, { ...post, redirect: "manual", signal: timeout.signal });
    await response.body?.cancel();
    return response.ok ? undefined : `status ${response.status}`;
  } catch (error) {
    if (timeout.signal.aborted) return `no response within ${ALERT_LIMITS.requestMs / 1_000} s`;
    return describeFailure(error);
  } finally {
    cancel();
    stopping?.removeEventListener("abort", abort);
  }
}

/** The error of `fetch` has no code, and its text has the URL. */
function describeFailure(error: unknown): string {
  const text = messageOf(error instanceof Error ? error.cause ?? error : error);
  const cause = /connection (refused|reset|closed)|dns error|invalid peer certificate/i.exec(text);
  return cause?.[0].toLowerCase() ?? "the connection has failed";
}
