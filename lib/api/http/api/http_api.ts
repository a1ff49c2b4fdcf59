import type { IncomingMessage, ServerResponse } from "node:http";
import { type Identity, isOtherUser, mayCall, requireOwner } from "../../../base/auth/mod.ts";
import { type Admission, API_LIMITS, ConveyorError, invalidArgument } from "../../../base/mod.ts";
import type { LocalCallOptions, LocalCalls } from "../../grpc/mod.ts";
import type { LogEnv } from "../../../base/telemetry/mod.ts";
import { isSameOrigin, refuseHost } from "../browser_requests.ts";
import { type HttpAccess, identifyClient } from "../client_identity.ts";
import type { Output, RouteName } from "./contract.ts";
import { toErrorResponse } from "./errors.ts";
import type { EventStream } from "./event_stream.ts";
import { EventStreams } from "./event_streams.ts";
import type { ApiCaller, ApiContext, ApiResponse, HandledRoute, Handler } from "./handler.ts";
import { HANDLERS } from "./handlers/mod.ts";
import { matchRoute, parseParameters, readQuery, type RouteMatch } from "./match_route.ts";
import { openApiDocument } from "./openapi.ts";
import { RateMeter } from "./rate_meter.ts";
import { BodyReader } from "./read_body.ts";
import { type Route, ROUTES } from "./routes.ts";
import { getSession, signIn, signOut } from "./session.ts";
import { checkTap, streamTap, type TapParameters } from "./tap.ts";
import { type StateSize, WatchedPath } from "./watched_path.ts";

export type HttpApiOptions = LogEnv & {
  readonly admission?: Admission;
  readonly access: HttpAccess;
  /** Undefined until the node has started. */
  readonly calls: () => Pick<LocalCalls, "call" | "stream"> | undefined;
  readonly runTrial: ApiContext["runTrial"];
  readonly stateSize: () => StateSize | undefined;
  /** Names of the node in URLs, besides IP addresses and localhost. */
  readonly hostnames: readonly string[];
  readonly version: string;
};

/** Serves the routes of the API by calls of the gRPC interface. */
export class HttpApi {
  readonly #bodies: BodyReader;
  readonly #rates: RateMeter;
  readonly #streams: EventStreams;
  /** By permissions of the client and path. */
  readonly #watched = new Map<string, WatchedPath>();

  constructor(private readonly options: HttpApiOptions) {
    this.#bodies = new BodyReader(options.timers, options.admission);
    this.#rates = new RateMeter(options.clock);
    this.#streams = new EventStreams(options);
  }

  /** Returns undefined if it has sent the response itself, or the client has left. */
  async handle(
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<ApiResponse | undefined> {
    try {
      return await this.#route(request, response);
    } catch (error) {
      return error === request.errored ? undefined : this.#toErrorResponse(error);
    }
  }

  #toErrorResponse(error: unknown): ApiResponse {
    if (!(error instanceof ConveyorError)) {
      const cause = error instanceof Error ? error : String(error);
      this.options.logger.error("http: request failed", { error: cause });
    }
    return toErrorResponse(error);
  }

  async #route(
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<ApiResponse | undefined> {
    this.#checkOrigin(request);
    const { method = "GET" } = request;
    const { pathname, searchParams } = new URL(request.url ?? "/", "http://node");
    const match = matchRoute(method === "HEAD" ? "GET" : method, pathname);
    const identity = await this.#identify(request, match.name);
    const given = method === "POST"
      ? await this.#bodies.read(request, maxBodyBytes(match.name))
      : readQuery(match.name, searchParams);
    const parameters = parseParameters(match.name, { ...given, ...match.parameters });
    const client = { identity, address: request.socket.remoteAddress ?? "" };
    const { access } = this.options;
    const { cookie } = request.headers;
    switch (match.name) {
      case "GET /api/openapi.json":
        return { status: 200, body: openApiDocument(this.options.version) };
      case "GET /api/session":
        return { status: 200, body: getSession(identity, access) };
      case "POST /api/session":
        return await signIn(request, parameters as { token: string }, access);
      case "DELETE /api/session": {
        const result = signOut(cookie, access);
        this.#streams.endSignedOut();
        return result;
      }
      case "GET /api/events": {
        const { watch } = parameters as { watch: string[] };
        const paths = watch.map((path) => [path, parseWatch(path, identity)] as const);
        const stream = this.#streams.open(response, client);
        for (const [path, watched] of paths) this.#watch(path, watched, stream, client);
        return undefined;
      }
      case "GET /api/pipelines/{id}/tap": {
        // Once the stream is open, a refusal has no status.
        requireOwner(identity, "tap a pipeline");
        const { grpc } = this.#contextOf(client);
        await checkTap(parameters as TapParameters, grpc);
        const stream = this.#streams.open(response, client);
        const { grpc: caller } = this.#contextOf({ ...client, signal: stream.closed });
        await streamTap(parameters as TapParameters, caller, stream);
        return undefined;
      }
      default:
        return { status: 200, body: await this.#run(match.name, parameters, response, client) };
    }
  }

  /** Throws `permission_denied` for requests that another website has caused. */
  #checkOrigin(request: IncomingMessage): void {
    const { hostnames, access } = this.options;
    const refusal = refuseHost(request, hostnames, access.authenticator.isEnabled);
    if (refusal !== undefined) throw new ConveyorError("permission_denied", refusal);
    if (isSameOrigin(request.headers)) return;
    throw new ConveyorError("permission_denied", "requests from other websites are refused");
  }

  async #identify(request: IncomingMessage, name: RouteName): Promise<Identity> {
    const result = await identifyClient(request, ROUTES[name], this.options.access);
    if (!("reason" in result)) return result;
    const code = result.status === 401 ? "unauthenticated" : "permission_denied";
    throw new ConveyorError(code, result.reason);
  }

  async #run(
    name: HandledRoute,
    parameters: unknown,
    response: ServerResponse,
    client: LocalCallOptions,
  ): Promise<unknown> {
    const abort = new AbortController();
    const onClose = () => abort.abort();
    response.once("close", onClose);
    try {
      return await this.#call(name, parameters, { ...client, signal: abort.signal });
    } finally {
      response.off("close", onClose);
    }
  }

  #call(name: HandledRoute, parameters: unknown, client: LocalCallOptions): Promise<unknown> {
    // The table pairs each route with the handler of its parameters.
    const handler = HANDLERS[name] as Handler<never>;
    return handler(parameters as never, this.#contextOf(client));
  }

  #contextOf(client: LocalCallOptions): ApiContext {
    const calls = this.options.calls();
    if (calls === undefined) {
      throw new ConveyorError("unavailable", "the node is starting", 1_000);
    }
    const grpc: ApiCaller = {
      call: (method, request) => calls.call(method, request, client),
      stream: (method, request, onMessage) => calls.stream(method, request, client, onMessage),
    };
    const { clock } = this.options;
    return {
      identity: client.identity,
      grpc,
      rates: this.#rates,
      runTrial: this.options.runTrial,
      now: () => clock.wall(),
    };
  }

  #watch(
    path: string,
    { name, parameters }: Watch,
    stream: EventStream,
    client: LocalCallOptions,
  ): void {
    const { role, only } = client.identity;
    const key = JSON.stringify([role, only, isOtherUser(client.identity), path]);
    let watched = this.#watched.get(key);
    if (watched === undefined) {
      const read = async () => {
        const { status, body } = await this.#read(name, parameters, client);
        return JSON.stringify({ path, status, body } satisfies Output<"GET /api/events">);
      };
      const stateSize = name === "GET /api/pipelines/{id}" ? undefined : this.options.stateSize;
      const options = { ...this.options, stateSize };
      watched = new WatchedPath(read, options, () => this.#watched.delete(key));
      this.#watched.set(key, watched);
    }
    const remove = watched.add((event) => stream.send(path, event));
    stream.closed.addEventListener("abort", remove);
  }

  /** Reads the state of this node, which is also there without a leader. */
  async #read(
    name: HandledRoute,
    parameters: unknown,
    client: LocalCallOptions,
  ): Promise<ApiResponse> {
    try {
      const body = await this.#call(name, parameters, { ...client, isStale: true });
      return { status: 200, body };
    } catch (error) {
      return this.#toErrorResponse(error);
    }
  }
}

function maxBodyBytes(name: RouteName): number {
  const isPublic = ROUTES[name].roles === undefined;
  return isPublic ? API_LIMITS.anonymousBodyBytes : API_LIMITS.bodyBytes;
}

type Watch = { readonly name: HandledRoute; readonly parameters: unknown };

/** Throws `invalid_argument` or `permission_denied` if the client cannot watch the path. */
function parseWatch(path: string, identity: Identity): Watch {
  if (!URL.canParse(path, "http://node")) {
    throw invalidArgument([{ path: "watch", message: `${path} is not a path` }]);
  }
  const { pathname, searchParams } = new URL(path, "http://node");
  const { name, parameters }: RouteMatch = matchRoute("GET", pathname);
  const { isWatchable = false }: Route = ROUTES[name];
  if (!isWatchable) throw invalidArgument([{ path: "watch", message: `cannot watch ${path}` }]);
  if (!mayCall(identity, ROUTES[name])) {
    throw new ConveyorError("permission_denied", `the role ${identity.role} may not read ${path}`);
  }
  const given = { ...readQuery(name, searchParams), ...parameters };
  return { name: name as HandledRoute, parameters: parseParameters(name, given) };
}
