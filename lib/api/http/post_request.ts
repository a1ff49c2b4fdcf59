/** Turns a request of the HTTP server into what a source reads. */
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { PostRequest } from "./post_routes.ts";

/** One signal serves all requests of a connection, since creating one costs as much as parsing a small request. */
const CLOSED = new WeakMap<Socket, AbortSignal>();

export function toPostRequest(
  request: IncomingMessage,
  reserve: NonNullable<PostRequest["reserve"]>,
): PostRequest {
  return {
    headers: joinHeaders(request),
    query: /\?([^#]*)/.exec(request.url ?? "")?.[1] ?? "",
    body: readBody(request),
    signal: CLOSED.getOrInsertComputed(request.socket, watchClose),
    reserve,
  };
}

/** Whether bytes of the body are still to come, or to be read. */
export function hasUnreadBody(request: IncomingMessage): boolean {
  const { headers, complete, readableLength } = request;
  const hasBody = headers["transfer-encoding"] !== undefined ||
    Number(headers["content-length"] ?? 0) > 0;
  return hasBody && (!complete || readableLength > 0);
}

/** The server has joined all repeated headers but `set-cookie`. */
function joinHeaders({ headers }: IncomingMessage): PostRequest["headers"] {
  const cookies = headers["set-cookie"];
  const joined = cookies === undefined ? headers : { ...headers, "set-cookie": cookies.join(", ") };
  return joined as PostRequest["headers"];
}

async function* readBody(request: IncomingMessage): AsyncGenerator<Uint8Array> {
  if (!request.complete || request.destroyed) {
    // The server reads the rest of a refused body.
    return yield* request.iterator({ destroyOnReturn: false });
  }
  // A small body arrives with its headers. An iterator would add and remove a dozen listeners for it.
  for (let chunk; (chunk = request.read()) !== null;) yield chunk;
}

function watchClose(socket: Socket): AbortSignal {
  if (socket.destroyed) return AbortSignal.abort();
  const closed = new AbortController();
  socket.once("close", () => closed.abort());
  return closed.signal;
}
