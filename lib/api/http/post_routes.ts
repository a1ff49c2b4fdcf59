import { ConveyorError, type Millis, type Timers } from "../../base/mod.ts";
import { SharedCalls } from "../../base/shared_calls.ts";
import { pollUntil, waitAtMost } from "../../base/wait.ts";

/** Time for the source of a pipeline that was just applied to start. */
const START_MS = 800;

export type PostRequest = {
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Behind the `?` of the URL. */
  readonly query?: string;
  readonly body: AsyncIterable<Uint8Array>;
  /** Reserves memory until the response, as `Admission.reserve` does. Throws `out_of_range` if it can never fit. */
  readonly reserve?: (bytes: number, laterBytes?: number) => void;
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

/** Why a request has no route. A sender gives up after 404, and repeats its request after 503. */
export type NoRoute = { readonly status: 404 | 503; readonly reason: string };

const STOPPING: NoRoute = { status: 503, reason: "the node is stopping" };

/** Paths that take POST requests, which are added and removed while the server runs. */
export class PostRoutes {
  readonly #routes = new Map<string, PostRoute>();
  readonly #running = new Set<Promise<unknown>>();
  /** Waiting requests share a `catchUp` that starts after their arrival. */
  #barrier: SharedCalls<void, boolean> | undefined;
  #isStopping = false;

  /**
   * `catchUp` resolves once this node has applied all that the cluster has committed. `listPaths` returns the
   * paths of the enabled pipelines, with undefined for one that only its running source knows.
   */
  constructor(
    private readonly catchUp: (signal: AbortSignal) => Promise<void>,
    private readonly listPaths: () => readonly (string | undefined)[] = () => [],
  ) {}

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
  async waitFor(path: string, timers: Timers): Promise<PostRoute | NoRoute> {
    if (this.#isStopping) return STOPPING;
    this.#barrier ??= new SharedCalls(timers, async ({ length }) => {
      return Array<boolean>(length).fill(await this.#tryCatchUp(timers));
    });
    // An outdated source stores nothing: its push waits for the cluster too, and ends with the source.
    const isCurrent = await this.#barrier.call();
    await pollUntil(timers, () => this.#routes.has(path), { timeoutMs: START_MS });
    return this.#isStopping ? STOPPING : this.get(path) ?? this.#explain(path, isCurrent);
  }

  /** Makes `stop` wait for a request. */
  async track<T>(request: Promise<T>): Promise<T> {
    this.#running.add(request);
    return await request.finally(() => this.#running.delete(request));
  }

  /** Refuses new requests, and waits for the running ones, whose outcome would otherwise be unknown. */
  async stop(graceMs: Millis, timers: Timers): Promise<void> {
    this.#isStopping = true;
    await waitAtMost(timers, graceMs, Promise.allSettled(this.#running));
  }

  get(path: string): PostRoute | undefined {
    return this.#routes.get(path);
  }

  #tryCatchUp(timers: Timers): Promise<boolean> {
    const late = new AbortController();
    const cancel = timers.after(START_MS, () => late.abort());
    return this.catchUp(late.signal).then(() => true, () => false).finally(cancel);
  }

  #explain(path: string, isCurrent: boolean): NoRoute {
    if (!isCurrent) {
      return { status: 503, reason: "the node is starting, or has no contact with a majority" };
    }
    const paths = this.listPaths();
    const unknownCount = paths.filter((it) => it === undefined).length;
    const unlistedCount = new Set(this.#routes.keys()).difference(new Set(paths)).size;
    if (paths.includes(path) || unknownCount > unlistedCount) {
      const reason = "a source has not started on this node, and describe pipeline says why";
      return { status: 503, reason };
    }
    return { status: 404, reason: `no enabled pipeline on this node takes records at ${path}` };
  }
}
