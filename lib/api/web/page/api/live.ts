/**
 * Responses that stay current: one stream of events carries those that the page shows. Old ones stay
 * until newer ones arrive, also while the connection is lost.
 */
import { type Signal, signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { Input, Output, RouteName } from "../../../http/api/contract.ts";
import { toRequest } from "../../../http/api/request.ts";
import { readClock, stoppedAt } from "../state/clock.ts";
import { ROOT } from "../state/address.ts";
import { RequestError } from "./errors.ts";
import { readEvents } from "./events.ts";

export type Live<Data> = {
  /** The newest successful response. */
  readonly data?: Data | undefined;
  /** Why there is no newer one. */
  readonly error?: string | undefined;
};

type Event = Output<"GET /api/events">;

const RETRY_MS = 1_000;
const MAX_RETRY_MS = 5_000;

/** An action waits no longer for its effect to show. */
const REFRESH_MS = 1_000;

/** The node responds, but refuses the stream. */
const REFUSALS: readonly number[] = [403, 429];

/** Why the page isn't live. */
export type Interruption =
  | { readonly type: "lost"; readonly attempts: number }
  | { readonly type: "refused"; readonly reason: string }
  /** The node sends an error in place of a response that the page still shows. */
  | { readonly type: "failed"; readonly reason: string };

/** Undefined while the page is live. */
export const interruption = signal<Interruption | undefined>(undefined);

const responses = new Map<string, Signal<Live<unknown>>>();
/** Number of components that show each response. */
const watched = new Map<string, number>();

/** When each response was last known to be current, in ms since 1970. */
const currentAt = new Map<string, number>();

let stream = new AbortController();
let openPaths = "";
let failures = 0;
let retryTimer: ReturnType<typeof setTimeout> | undefined;

/** The current response of a route that `GET /api/events` can watch. */
export function useLive<Name extends RouteName>(
  route: Name,
  input: Input<Name>,
): Live<Output<Name>> {
  const { url } = toRequest(route, input);
  useEffect(() => watch(url), [url]);
  return responseOf(url).value as Live<Output<Name>>;
}

function responseOf(path: string): Signal<Live<unknown>> {
  const known = responses.get(path);
  if (known !== undefined) return known;
  const created = signal<Live<unknown>>({});
  responses.set(path, created);
  return created;
}

function watch(path: string): () => void {
  watched.set(path, (watched.get(path) ?? 0) + 1);
  queueMicrotask(connect);
  return () => {
    const rest = (watched.get(path) ?? 1) - 1;
    if (rest > 0) watched.set(path, rest);
    else watched.delete(path);
    queueMicrotask(connect);
  };
}

/**
 * Opens a stream for what is watched now. Pages in the background have none: browsers allow six
 * connections to a host, and a seventh page would wait for ever.
 */
function connect(): void {
  const isVisible = document.visibilityState === "visible";
  const paths = isVisible ? [...watched.keys()].sort() : [];
  if (paths.join("\n") === openPaths) return;
  disconnect();
  if (paths.length === 0) return;
  openPaths = paths.join("\n");
  const { signal } = stream;
  const received = new Set<string>();
  const onEvent = (event: Event) => {
    received.add(event.path);
    receive(event);
  };
  const onAlive = () => {
    failures = 0;
    for (const path of received) {
      if (responseOf(path).peek().error === undefined) currentAt.set(path, readClock());
    }
    // After an interruption, the figures are old until they have arrived again.
    if (received.size === paths.length) noteFailures(paths);
  };
  readEvents("GET /api/events", { watch: paths }, signal, { onAlive, onEvent })
    .catch((error) => signal.aborted || reconnect(error));
}

function noteFailures(paths: readonly string[]): void {
  const failed = paths.filter((path) => {
    const { data, error } = responseOf(path).peek();
    return data !== undefined && error !== undefined;
  });
  const reason = failed.map((path) => responseOf(path).peek().error)[0];
  interrupt(reason === undefined ? undefined : { type: "failed", reason }, failed);
}

/** `paths` are the responses that are not current. */
function interrupt(cause: Interruption | undefined, paths: readonly string[]): void {
  const times = paths.flatMap((path) => currentAt.get(path) ?? []);
  stoppedAt.value = times.length === 0 ? undefined : Math.min(...times);
  interruption.value = cause;
}

/** Reads the shown responses at once, so that the next action starts from the result of the last one. */
export async function refreshLive(): Promise<void> {
  const signal = AbortSignal.timeout(REFRESH_MS);
  await Promise.allSettled([...watched.keys()].map(async (path) => {
    const before = responseOf(path).peek();
    const response = await fetch(ROOT + path.slice(1), { signal });
    const body = await response.json();
    // An event that has arrived meanwhile can be newer.
    if (response.ok && responseOf(path).peek() === before) receive({ path, status: 200, body });
  }));
}

/** Forgets all responses, since the next sign-in can have other permissions. */
export function forgetLive(): void {
  responses.clear();
  currentAt.clear();
  interrupt(undefined, []);
}

function disconnect(): void {
  stream.abort();
  stream = new AbortController();
  openPaths = "";
  clearTimeout(retryTimer);
}

function reconnect(error: unknown): void {
  disconnect();
  retryTimer = setTimeout(connect, Math.min(RETRY_MS * 2 ** failures++, MAX_RETRY_MS));
  const isRefused = error instanceof RequestError && REFUSALS.includes(error.status);
  interrupt(
    isRefused ? { type: "refused", reason: error.message } : { type: "lost", attempts: failures },
    [...watched.keys()],
  );
}

function receive({ path, status, body }: Event): void {
  const response = responseOf(path);
  if (status === 200) {
    response.value = { data: body };
    return;
  }
  const error = (body as { error?: { message?: string } }).error?.message ?? `status ${status}`;
  response.value = { data: status === 404 ? undefined : response.peek().data, error };
}

document.addEventListener("visibilitychange", connect);
