/** Serves the requests to `http` sources. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { matchesNames } from "../../base/auth/mod.ts";
import { type Admission, type Cancel, ConveyorError, HTTP_LIMITS, MIB } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { PUSH_PERMISSION } from "../table/mod.ts";
import { isSameOrigin, refuseHost } from "./browser_requests.ts";
import { type HttpAccess, identifyClient, recordRefusal } from "./client_identity.ts";
import { discardBody } from "./discard_body.ts";
import { toPostRequest } from "./post_request.ts";
import type { NoRoute, PostRoute, PostRoutes } from "./post_routes.ts";
import { type HttpResponse, json, PLAIN_TEXT } from "./response.ts";

export type PostOptions = {
  readonly admission?: Admission;
  /** Names of the node in URLs of the page. */
  readonly hostnames?: readonly string[];
  /** Without it, every client may request everything. */
  readonly access?: HttpAccess | undefined;
};

export async function servePost(
  posts: PostRoutes,
  path: string,
  response: ServerResponse,
  options: PostOptions,
): Promise<HttpResponse> {
  const { req: request } = response;
  const route = await posts.waitFor(path, systemTimers);
  const cancel = request.complete ? undefined : limitBodyTime(request);
  try {
    const result = "reason" in route
      ? toResponse(route)
      : await posts.track(callRoute(route, request, options));
    if (result.status === 503) await discardBody(request, options.admission);
    return result;
  } finally {
    cancel?.();
  }
}

function limitBodyTime(request: IncomingMessage): Cancel {
  const cancel = systemTimers.after(HTTP_LIMITS.bodyMs, () => request.destroy());
  request.once("end", cancel);
  return cancel;
}

function toResponse({ status, reason }: NoRoute): HttpResponse {
  if (status === 404) return { status, type: PLAIN_TEXT, body: `${reason}\n` };
  const error = `${reason}; nothing was accepted, retry later`;
  return { ...json(status, { error }), headers: { "retry-after": "1" } };
}

async function callRoute(
  route: PostRoute,
  request: IncomingMessage,
  options: PostOptions,
): Promise<HttpResponse> {
  const refusal = await refusePost(request, route, options);
  if (refusal !== undefined) {
    route.onRefusal?.(refusal.status, String(refusal.body).trim());
    return refusal;
  }
  let reservedBytes = 0;
  const reserve = (bytes: number, laterBytes = 0): void => {
    const neededBytes = reservedBytes + bytes + laterBytes;
    if (neededBytes > (options.admission?.capacityBytes() ?? Infinity)) {
      const message = `the request needs ${Math.ceil(neededBytes / MIB)} MiB, more than the ` +
        "memory limit of this node leaves; send smaller requests, or raise the limit";
      throw new ConveyorError("out_of_range", message);
    }
    options.admission?.reserve(bytes, laterBytes);
    reservedBytes += bytes;
  };
  try {
    const result = await route.handler(toPostRequest(request, reserve));
    return { type: "application/json", ...result };
  } finally {
    options.admission?.release(reservedBytes);
  }
}

export function refuseUnknownHost(
  request: IncomingMessage,
  { hostnames = [], access }: PostOptions,
): HttpResponse | undefined {
  const refusal = refuseHost(request, hostnames, access?.authenticator.isEnabled ?? false);
  return refusal === undefined
    ? undefined
    : { status: 403, type: PLAIN_TEXT, body: `${refusal}\n` };
}

async function refusePost(
  request: IncomingMessage,
  { sourceId }: PostRoute,
  options: PostOptions,
): Promise<HttpResponse | undefined> {
  const { access } = options;
  // Only browsers send `origin`; programs can use any name.
  const refusal = request.headers.origin && refuseUnknownHost(request, options);
  if (refusal) return refusal;
  if (!isSameOrigin(request.headers)) {
    return { status: 403, type: PLAIN_TEXT, body: "requests from other websites are refused\n" };
  }
  if (access === undefined || sourceId === undefined) return undefined;
  const client = await identifyClient(request, PUSH_PERMISSION, access);
  if ("reason" in client) {
    return { status: client.status, type: PLAIN_TEXT, body: `${client.reason}\n` };
  }
  if (matchesNames(client, [sourceId])) return undefined;
  recordRefusal(request, client, access);
  const body = `${client.name} may not send records of ${sourceId}\n`;
  return { status: 403, type: PLAIN_TEXT, body };
}
