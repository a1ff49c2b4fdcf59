/** The part of `fetch` that steps and checks use, on `node:http`. */
import { Buffer } from "node:buffer";
import { type Agent, type IncomingMessage, request as startRequest } from "node:http";
import { pipeline, type Readable } from "node:stream";
import { createBrotliDecompress, createGunzip } from "node:zlib";
import type { AgentRequest } from "./agent.ts";
import { addressOf, basicLoginOf } from "./tunnel.ts";

const WITHOUT_BODY: readonly number[] = [204, 205, 304];
/** Limit of the response headers, the same as that of `fetch`. */
const HEADER_BYTES = 400 * 1_024;

/** The agent must be one for the protocol of the URL. Unlike `fetch`, it sends a header `Host` as it is given. */
export async function sendRequest(url: URL, init: RequestInit, agent: Agent): Promise<Response> {
  const headers = new Headers(init.headers);
  const body = await encodeBody(init.body, headers);
  const login = basicLoginOf(url);
  const signal = init.signal ?? undefined;
  const options: AgentRequest = {
    ...addressOf(url),
    protocol: url.protocol,
    path: url.pathname + url.search,
    method: init.method ?? "GET",
    headers: {
      accept: "*/*",
      "user-agent": navigator.userAgent,
      ...login !== undefined && { authorization: login },
      ...Object.fromEntries(headers),
      ...body !== undefined && { "content-length": body.length },
    },
    agent,
    maxHeaderSize: HEADER_BYTES,
    signal,
    connectSignal: signal,
  };
  const message = await new Promise<IncomingMessage>((resolve, reject) => {
    const request = startRequest(options, (response) => {
      // Otherwise the end of the connection would complete a body without a length.
      request.on("error", (error) => response.complete || response.destroy(error));
      resolve(response);
    });
    request.on("error", reject).end(body);
  }).catch(toMalformedSuccess);
  if (message instanceof Response) return message;
  try {
    return toResponse(message, !headers.get("accept-encoding")?.startsWith("identity"));
  } catch (error) {
    message.destroy();
    throw error;
  }
}

/** A server with malformed headers has still accepted the request, which must not be sent again. Rethrows other errors. */
function toMalformedSuccess(error: Error & { readonly rawPacket?: Uint8Array }): Response {
  const start = String.fromCharCode(...error.rawPacket?.subarray(0, 12) ?? []);
  const status = Number(/^HTTP\/1\.[01] (2\d\d)/.exec(start)?.[1]);
  if (Number.isNaN(status)) throw error;
  const body = new ReadableStream({ type: "bytes", pull: (controller) => controller.error(error) });
  return new Response(WITHOUT_BODY.includes(status) ? null : body, { status });
}

/** Sets the content type of a form. */
async function encodeBody(
  body: RequestInit["body"],
  headers: Headers,
): Promise<Uint8Array | undefined> {
  if (body === undefined || body === null) return undefined;
  if (body instanceof Uint8Array) return body;
  if (typeof body === "string" && headers.has("content-type")) return Buffer.from(body);
  const encoded = new Response(body);
  const type = encoded.headers.get("content-type");
  if (type !== null && !headers.has("content-type")) headers.set("content-type", type);
  return await encoded.bytes();
}

function toResponse(message: IncomingMessage, unpacks: boolean): Response {
  const { statusCode: status = 0, rawHeaders } = message;
  const headers = new Headers();
  for (let i = 0; i < rawHeaders.length; i += 2) {
    headers.append(rawHeaders[i] as string, rawHeaders[i + 1] as string);
  }
  if (WITHOUT_BODY.includes(status) || headers.get("content-length") === "0") {
    message.resume();
    return new Response(null, { status, headers });
  }
  // The reader of a download needs to know that only the end of the connection ends this body.
  const isDelimited = headers.has("content-length") || headers.has("transfer-encoding");
  if (!isDelimited) headers.set("connection", "close");
  const body = unpacks ? unpack(message, headers) : message;
  return new Response(toByteStream(body), { status, headers });
}

function unpack(message: IncomingMessage, headers: Headers): Readable {
  const encoding = headers.get("content-encoding");
  if (encoding !== "gzip" && encoding !== "br") return message;
  headers.delete("content-encoding");
  headers.delete("content-length");
  // The reader gets an error from the returned stream.
  return pipeline(message, encoding === "br" ? createBrotliDecompress() : createGunzip(), () => {});
}

function toByteStream(body: Readable): ReadableStream<Uint8Array> {
  const parts: AsyncIterator<Buffer> = body[Symbol.asyncIterator]();
  return new ReadableStream({
    type: "bytes",
    async pull(controller): Promise<void> {
      const { done, value } = await parts.next();
      // The stream takes over the whole buffer, which the part can share with others.
      if (!done) return controller.enqueue(new Uint8Array(value));
      controller.close();
      controller.byobRequest?.respond(0);
    },
    cancel: () => void body.destroy(),
  });
}
