import { ALERT_LIMITS, messageOf, type Timers } from "../../base/mod.ts";

/** A string is sent as plain text, and an object as JSON. */
export type AlertBody = string | object;

export type CallFailure = {
  /** It has no part of the URL. */
  readonly reason: string;
  /** Undefined without a response. */
  readonly status?: number;
};

export type CallContext = {
  readonly timers: Timers;
  readonly stopping?: AbortSignal;
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
};

/** Posts the body, or sends a GET without one. Throws only if `stopping` is aborted. */
export async function callReceiver(
  url: string,
  body: AlertBody | undefined,
  { timers, stopping, fetch = globalThis.fetch }: CallContext,
): Promise<CallFailure | undefined> {
  stopping?.throwIfAborted();
  const timeout = new AbortController();
  const abort = (): void => timeout.abort();
  const cancel = timers.after(ALERT_LIMITS.requestMs, abort);
  stopping?.addEventListener("abort", abort);
  const post = body === undefined ? {} : toPost(body);
  try {
    // A redirect would turn the POST into a GET, which succeeds without the message.
    const response = await fetch(url, { ...post, redirect: "manual", signal: timeout.signal });
    await response.body?.cancel();
    const { ok, status } = response;
    return ok ? undefined : { reason: `status ${status}`, status };
  } catch (error) {
    stopping?.throwIfAborted();
    if (!timeout.signal.aborted) return { reason: describeFailure(error) };
    return { reason: `no response within ${ALERT_LIMITS.requestMs / 1_000} s` };
  } finally {
    cancel();
    stopping?.removeEventListener("abort", abort);
  }
}

function toPost(body: AlertBody): RequestInit {
  const isText = typeof body === "string";
  return {
    method: "POST",
    headers: { "content-type": isText ? "text/plain; charset=utf-8" : "application/json" },
    body: isText ? body : JSON.stringify(body),
  };
}

/** The error of `fetch` has no code, and its text has the URL. */
function describeFailure(error: unknown): string {
  const text = messageOf(error instanceof Error ? error.cause ?? error : error);
  const cause = /connection (refused|reset|closed)|dns error|invalid peer certificate/i.exec(text);
  return cause?.[0].toLowerCase() ?? "the connection has failed";
}
