/**
 * Responses that stay current: one stream of events carries those that the page shows. Old ones stay
 * until newer ones arrive, also while the connection is lost.
 */
import { type Signal, signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { Input, Output, RouteName } from "../../../http/api/contract.ts";
import { toRequest } from "../../../http/api/request.ts";
import { now } from "../state/clock.ts";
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

const TOO_MANY_REQUESTS = 429;

/** Why the page isn't live. */
export type Interruption =
  /** `since` is in ms since 1970. */
  | { readonly type: "lost"; readonly since: number; readonly attempts: number }
  | { readonly type: "refused"; readonly reason: string };

/** Undefined while the page is live. */
export const interruption = signal<Interruption | undefined>(undefined);

const responses = new Map<string, Signal<Live<unknown>>>();
/** Number of components that show each response. */
const watched = new Map<string, number>();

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
  const onOpen = () => {
    failures = 0;
    interruption.value = undefined;
  };
  readEvents("GET /api/events", { watch: paths }, signal, { onOpen, onEvent: receive })
    .catch((error) => signal.aborted || reconnect(error));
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
  if (error instanceof RequestError && error.status === TOO_MANY_REQUESTS) {
    interruption.value = { type: "refused", reason: error.message };
    return;
  }
  const known = interruption.peek();
  const since = known?.type === "lost" ? known.since : now.peek();
  interruption.value = { type: "lost", since, attempts: failures };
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
