import { Buffer } from "node:buffer";
import { once } from "node:events";
import {
  type Client,
  type ClientDuplexStream,
  connectivityState as State,
  type Metadata,
  status as Code,
  type StatusObject,
} from "@grpc/grpc-js";
import { canRetry, statusError } from "../client.ts";

export type Exchange = {
  readonly path: string;
  /** Encoded. Only a list can be sent again. */
  readonly requests: readonly Uint8Array[] | AsyncIterable<Uint8Array>;
  /** On the wall clock. */
  readonly deadline: number;
  readonly onResponse: (response: Uint8Array) => void;
};

/**
 * Makes a call of any kind: on the wire, a unary call is a stream with one message. Returns its status.
 * Throws it instead if the call has had no effect, so that another node is tried.
 */
export async function exchange(
  client: Client,
  metadata: Metadata,
  { path, requests, deadline, onResponse }: Exchange,
): Promise<StatusObject> {
  const isConnected = client.getChannel().getConnectivityState(false) === State.READY;
  const asIs = (bytes: Buffer) => bytes;
  const call = client.makeBidiStreamRequest(path, asIs, asIs, metadata, { deadline });
  let canRepeat = Array.isArray(requests);
  call.on("data", (response: Buffer) => {
    canRepeat = false;
    onResponse(response);
  });
  // The event `status` has the same error.
  call.on("error", () => {});
  const ended = new Promise<StatusObject>((resolve) => call.on("status", resolve));
  const sent = send(call, isConnected ? requests : []);
  // After an invalid request, the responses to the earlier ones are still printed.
  sent.catch(() => {});
  const status = await ended;
  if (call.writableEnded) await sent;
  // Without trailers the status is the client's own, and the node may have applied the request.
  const hasTrailers = Object.keys(status.metadata.getMap()).length > 0;
  const isRefused = canRetry(status) && (!isConnected || (canRepeat && hasTrailers));
  if (isRefused) throw statusError(Code.UNAVAILABLE, status.details);
  return status;
}

async function send(
  call: ClientDuplexStream<Buffer, Buffer>,
  requests: Exchange["requests"],
): Promise<void> {
  try {
    for await (const request of requests) {
      if (!call.write(Buffer.from(request))) await once(call, "drain").catch(() => {});
    }
  } finally {
    call.end();
  }
}
