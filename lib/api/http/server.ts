import { Buffer } from "node:buffer";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createSecureServer } from "node:https";
import { Server as TcpServer } from "node:net";
import { cannotListen, HTTP_LIMITS } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import {
  superviseTls,
  type TlsServerOptions,
  tlsServerOptions,
} from "../../base/credentials/mod.ts";
import type { PortName, PortShare } from "../../base/ports/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { PAGE_HEADERS } from "./browser_requests.ts";
import { hasTokenInUrl, identifyClient, isIdentified } from "./client_identity.ts";
import { Connections } from "./connections.ts";
import type { NodeUrls } from "./node_urls.ts";
import { hasUnreadBody } from "./post_request.ts";
import type { PostRoutes } from "./post_routes.ts";
import { type HttpResponse, json, PLAIN_TEXT } from "./response.ts";
import { Senders } from "./senders.ts";
import { type PostOptions, refuseUnknownHost, servePost } from "./serve_post.ts";
import type { HttpApi } from "./api/http_api.ts";
import type { Readiness } from "./readiness.ts";
import { isManualPath, type PageSource, PROBE_PATH, serveFile, serveProbe } from "./page.ts";
import { HTTP_PERMISSIONS, type HttpPath } from "../table/mod.ts";

export type HttpServerOptions = PostOptions & {
  readonly host: string;
  /** 0 selects a free one. */
  readonly port: number;
  readonly portShare?: PortShare;
  readonly getDeadPorts?: () => readonly PortName[];
  readonly getReadiness: (needsCopies: boolean) => Promise<Readiness>;
  readonly metrics: { readonly contentType: string; text(): Promise<string> };
  /** Further paths. */
  readonly posts?: PostRoutes;
  /** The web page. */
  readonly page?: PageSource;
  /** The page continues on another node when this one is lost. */
  readonly nodeUrls?: Pick<NodeUrls, "all">;
  /** Handles all paths below `/api/`. */
  readonly api?: Pick<HttpApi, "handle"> | undefined;
  readonly logger: Logger;
  /** Once it is aborted, each response closes its connection. */
  readonly stopping?: AbortSignal;
  /** Without it, connections are not encrypted. */
  readonly tls?: TlsServerOptions | undefined;
};

export interface HttpServer {
  /** `host:port` with the actual port. */
  readonly address: string;
  /** Stops listening once busy senders have learned of the stop, and waits briefly for their last requests. */
  drain(): Promise<void>;
  /** Closes all connections. */
  stop(): Promise<void>;
}

const TOKEN_IN_URL =
  "tokens are not accepted in URLs, because URLs are logged; revoke this one and " +
  "send the header authorization: Bearer TOKEN\n";

/** Throws ConveyorError: `already_exists` if the port is in use, otherwise `unavailable`. */
export async function startHttpServer(options: HttpServerOptions): Promise<HttpServer> {
  const server = createHttpServer(options);
  const connections = new Connections(server, HTTP_LIMITS.connections, options.portShare?.mustShed);
  const senders = new Senders(systemClock, systemTimers);
  server.on("request", (request: IncomingMessage, response: ServerResponse) => {
    if (isPost(request)) senders.add(response);
  });
  // Malformed and slow requests get no response.
  server.on("clientError", (_error: Error, socket: { destroy(): void }) => socket.destroy());
  const port = await listen(server, options);
  server.on("error", (error) => options.logger.warn("http: cannot accept a connection", { error }));
  options.portShare?.supervise(server);
  const { host } = options;
  return {
    address: `${host.includes(":") ? `[${host}]` : host}:${port}`,
    async drain() {
      await senders.whenQuiet();
      // Unlike the HTTP server's own `close`, this one leaves all connections open.
      TcpServer.prototype.close.call(server);
      await senders.whenAnswered();
    },
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        connections.closeAll();
      }),
  };
}

function createHttpServer(options: HttpServerOptions): Server {
  const { tls } = options;
  const settings = {
    maxHeaderSize: HTTP_LIMITS.headerBytes,
    headersTimeout: HTTP_LIMITS.requestMs,
    keepAliveTimeout: HTTP_LIMITS.idleMs,
    connectionsCheckingInterval: HTTP_LIMITS.timeoutCheckIntervalMs,
  };
  const onRequest = (request: IncomingMessage, response: ServerResponse) =>
    void handle(options, request, response);
  if (tls === undefined) return createServer(settings, onRequest);
  const server = createSecureServer({ ...settings, ...tlsServerOptions(tls) }, onRequest);
  superviseTls(server, tls);
  return server;
}

function listen(server: Server, { host, port, portShare }: HttpServerOptions): Promise<number> {
  return new Promise((resolve, reject) => {
    const onError = (error: Error) =>
      reject(cannotListen(`${host}:${port}`, "--http-addr", error, "already_exists"));
    server.once("error", onError);
    server.listen({ host, port, backlog: portShare?.backlog }, () => {
      server.off("error", onError);
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : port);
    });
  });
}

async function handle(
  options: HttpServerOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  let result: HttpResponse | undefined;
  try {
    result = await route(options, request, response);
  } catch (error) {
    // The client disconnected while sending the body.
    if (error === request.errored) return;
    options.logger.error("http: request failed", { error: String(error) });
    result = { status: 500, type: PLAIN_TEXT, body: "internal error\n" };
  }
  if (result === undefined) return;
  const { status, type, headers, body } = result;
  response.writeHead(status, {
    "content-type": type,
    "content-length": String(Buffer.byteLength(body)),
    "cache-control": "no-store",
    ...PAGE_HEADERS,
    ...(status === 405 && { allow: "GET, HEAD" }),
    ...headers,
    ...(status === 401 && { "www-authenticate": "Bearer" }),
    // An unread body would be parsed as the connection's next request.
    ...(hasUnreadBody(request) && { connection: "close" }),
    ...(options.stopping?.aborted && { connection: "close" }),
  });
  response.end(request.method === "HEAD" ? undefined : body);
}

/** Returns undefined if the response has been sent. */
async function route(
  options: HttpServerOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<HttpResponse | undefined> {
  const path = (request.url ?? "").replace(/[?#].*$/s, "");
  if (hasTokenInUrl(request)) return { status: 400, type: PLAIN_TEXT, body: TOKEN_IN_URL };
  if (isPost(request) && options.posts !== undefined) {
    return await servePost(options.posts, path, response, options);
  }
  if (path.startsWith("/api/") && options.api !== undefined) {
    const result = await options.api.handle(request, response);
    return result && { ...json(result.status, result.body), headers: result.headers ?? {} };
  }
  if (isManualPath(path) && isRead(request)) {
    const refusal = refuseUnknownHost(request, options);
    if (refusal !== undefined) return refusal;
    const parameters = new URLSearchParams(request.url?.slice(path.length));
    const file = await options.page?.findInManual(path, parameters);
    if (file !== undefined) return serveFile(file, request.headers);
  }
  const page = options.page?.find(path);
  if (page !== undefined && isRead(request)) {
    const refusal = refuseUnknownHost(request, options);
    if (refusal !== undefined) return refusal;
    if (path !== PROBE_PATH) return serveFile(page, request.headers);
    return serveProbe(page, request.headers, await findNodeUrls(request, options));
  }
  if (options.posts?.get(path) !== undefined) {
    return {
      status: 405,
      type: PLAIN_TEXT,
      body: "method not allowed: use POST\n",
      headers: { allow: "POST" },
    };
  }
  if (!isKnownPath(path)) return { status: 404, type: PLAIN_TEXT, body: notFound(path) };
  if (!isRead(request)) {
    return { status: 405, type: PLAIN_TEXT, body: "method not allowed: use GET or HEAD\n" };
  }
  if (options.access !== undefined) {
    const client = await identifyClient(request, HTTP_PERMISSIONS[path], options.access);
    if ("reason" in client) {
      return { status: client.status, type: PLAIN_TEXT, body: `${client.reason}\n` };
    }
  }
  return await HANDLERS[path](options, request);
}

function isPost({ method, url = "" }: IncomingMessage): boolean {
  return method === "POST" && url.startsWith("/push/");
}

function notFound(path: string): string {
  if (isManualPath(path)) return "not found: /manual lists the pages of the manual\n";
  return path.startsWith("/push/")
    ? `no source on this node takes records at ${path}\n`
    : "not found: use /livez, /readyz, /metrics or /api/openapi.json\n";
}

/** The probe is for everyone, but only clients that have signed in learn the addresses of other nodes. */
async function findNodeUrls(
  request: IncomingMessage,
  { access, nodeUrls }: HttpServerOptions,
): Promise<readonly string[]> {
  const mayKnow = access === undefined || await isIdentified(request, access);
  return mayKnow ? await nodeUrls?.all() ?? [] : [];
}

function isRead({ method }: IncomingMessage): boolean {
  return method === "GET" || method === "HEAD";
}

function isKnownPath(path: string): path is HttpPath {
  return Object.hasOwn(HTTP_PERMISSIONS, path);
}

type Handler = (options: HttpServerOptions, request: IncomingMessage) => Promise<HttpResponse>;

const HANDLERS: Readonly<Record<HttpPath, Handler>> = {
  "/livez": ({ getDeadPorts }) => {
    const dead = getDeadPorts?.() ?? [];
    if (dead.length === 0) return Promise.resolve(json(200, { live: true }));
    return Promise.resolve(json(503, { live: false, dead_ports: dead }));
  },
  "/readyz": async ({ getReadiness }, { url = "" }) => {
    const copies = new URL(url, "http://node").searchParams.get("copies");
    if (copies !== null && copies !== "whole") {
      return json(400, { error: "parameter copies: must be whole" });
    }
    const readiness = await getReadiness(copies !== null);
    return json(readiness.ready ? 200 : 503, readiness);
  },
  "/metrics": async ({ metrics }) => {
    return { status: 200, type: metrics.contentType, body: await metrics.text() };
  },
};
