import type { IncomingMessage, ServerResponse } from "node:http";
import { ConveyorError, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";

/** Time for the source of a pipeline that was just applied to start. */
const START_MS = 800;
const POLL_MS = 50;

export type PostRequest = {
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Behind the `?` of the URL. */
  readonly query?: string;
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborted when the client closes the connection. */
  readonly signal?: AbortSignal;
};

export type PostResponse = {
  readonly status: number;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
};

export type PostHandler = (request: PostRequest) => Promise<PostResponse>;

export type PostRoute = {
  readonly handler: PostHandler;
  /** What a client must have the role `source` for; undefined if the handler authenticates it. */
  readonly sourceId: string | undefined;
  /** For the requests that the server refuses before the handler. */
  readonly onRefusal: ((status: number, reason: string) => void) | undefined;
};

/** Paths that take POST requests, which are added and removed while the server runs. */
export class PostRoutes {
  readonly #routes = new Map<string, PostRoute>();

  /** `catchUp` resolves once this node has applied all that the cluster has committed. */
  constructor(private readonly catchUp: (signal: AbortSignal) => Promise<void>) {}

  /** Returns a function that removes the path. Throws `already_exists` if it is taken. */
  add(
    path: string,
    handler: PostHandler,
    sourceId?: string,
    onRefusal?: PostRoute["onRefusal"],
  ): () => void {
    if (this.#routes.has(path)) {
      throw new ConveyorError("already_exists", `the HTTP path ${path} is used by another source`);
    }
    this.#routes.set(path, { handler, sourceId, onRefusal });
    return () => this.#routes.delete(path);
  }

  /** Returns the route of `path`, after a short wait for the latest pipelines and for a new path. */
  async waitFor(path: string, timers: Timers): Promise<PostRoute | undefined> {
    const late = new AbortController();
    const cancel = timers.after(START_MS, () => late.abort());
    // An outdated source stores nothing: its push waits for the cluster too, and ends with the source.
    await this.catchUp(late.signal).catch(() => {}).finally(cancel);
    for (let ms = 0; ms < START_MS && !this.#routes.has(path); ms += POLL_MS) {
      await sleep(timers, POLL_MS);
    }
    return this.get(path);
  }

  get(path: string): PostRoute | undefined {
    return this.#routes.get(path);
  }
}

export function postRequest(request: IncomingMessage, response: ServerResponse): PostRequest {
  const headers = Object.entries(request.headers).map(([name, value]) => {
    return [name, Array.isArray(value) ? value.join(", ") : value];
  });
  const query = /\?([^#]*)/.exec(request.url ?? "")?.[1] ?? "";
  const closed = new AbortController();
  response.once("close", () => response.writableEnded || closed.abort());
  return { headers: Object.fromEntries(headers), query, body: request, signal: closed.signal };
}
