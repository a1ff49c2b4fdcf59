/** Answers the calls of the nodes. */
import {
  type handleUnaryCall,
  type sendUnaryData,
  Server,
  ServerCredentials,
  type ServerWritableStream,
  status as Code,
} from "@grpc/grpc-js";
import { Buffer } from "node:buffer";
import process from "node:process";
import { unescape } from "node:querystring";
import { describe, exitWithError, Unavailable } from "./failures.ts";
import { findMethod, type Message } from "./messages.ts";
import { hostOf, readServerTls, type ServerTls } from "./tls.ts";

/** By method, such as `sink.SinkService/WriteBatch`. */
export type Handlers = Readonly<Record<string, (request: Message) => Promise<Message> | Message>>;

/** The default of 4 MiB would turn larger records into dead letters. */
const MAX_REQUEST_BYTES = 64 << 20;
/** Time for the last answers to reach their callers. */
const LINGER_SECONDS = 3;
/** The answer SERVING of grpc.health.v1.Health. */
const SERVING = Buffer.from([8, 1]);

export async function serve(
  serviceId: string,
  handlers: Handlers,
  stopped: AbortSignal,
): Promise<{ shutDown: () => Promise<void>; endpoint: Message }> {
  const tls = readServerTls();
  const server = new Server({ "grpc.max_receive_message_length": MAX_REQUEST_BYTES });
  const openCalls = new Set<object>();
  for (const [method, handle] of Object.entries(handlers)) {
    const answer = oneAtATime(serviceId, tls, handle, openCalls);
    server.addService({ method: findMethod(method) }, { method: answer });
  }
  addHealth(server, stopped);
  const address = process.env.SERVICE_ADDR || "127.0.0.1:0";
  const credentials = tls?.credentials ?? ServerCredentials.createInsecure();
  const port = await new Promise<number>((resolve) => {
    server.bindAsync(address, credentials, (error, port) => {
      if (error) exitWithError(`SERVICE_ADDR: ${error.message}`);
      resolve(port);
    });
  });
  return {
    shutDown: () => shutDown(server, openCalls),
    endpoint: { host: hostOf(address), port, use_tls: tls !== undefined },
  };
}

/** Waits for the open calls. A client without calls may never close its connection. */
function shutDown(server: Server, openCalls: ReadonlySet<object>): Promise<void> {
  return new Promise((resolve) => {
    server.tryShutdown(() => resolve());
    let idleSeconds = 0;
    setInterval(() => {
      idleSeconds = openCalls.size === 0 ? idleSeconds + 1 : 0;
      if (idleSeconds === LINGER_SECONDS) resolve();
    }, 1_000);
  });
}

/** Handles one request at a time, so that the user's function runs only once at the same time. */
function oneAtATime(
  serviceId: string,
  tls: ServerTls | undefined,
  handle: Handlers[string],
  openCalls: Set<object>,
): handleUnaryCall<Message, Message> {
  let last = Promise.resolve();
  return (call, reply) => {
    openCalls.add(call);
    // grpc-js emits this after every end of a call.
    call.on("cancelled", () => openCalls.delete(call));
    if (tls?.accepts(call.getAuthContext().sslPeerCertificate) === false) {
      const details = "the CA has not signed the certificate of the caller";
      return reply({ code: Code.UNAUTHENTICATED, details });
    }
    // A call can be for an earlier service at this address. It lists percent-encoded ids, or none.
    const asked = call.metadata.get("conveyor-service-id").join();
    if (asked !== "" && !asked.split(",").map((id) => unescape(id)).includes(serviceId)) {
      const details = `this is service ${serviceId}, not ${asked}`;
      return reply({ code: Code.UNAVAILABLE, details });
    }
    last = last.then(async () => {
      try {
        // The node sends the records of a cancelled call again.
        if (!call.cancelled) reply(null, await handle(call.request));
      } catch (error) {
        // After INTERNAL, the node halves the batch until it has found the record that fails.
        const code = error instanceof Unavailable ? Code.UNAVAILABLE : Code.INTERNAL;
        reply({ code, details: describe(error) });
      }
    });
  };
}

function addHealth(server: Server, stopped: AbortSignal): void {
  const check = (_: unknown, reply: sendUnaryData<Buffer>): void => reply(null, SERVING);
  const watch = (call: ServerWritableStream<Buffer, Buffer>): void => {
    const end = (): void => void call.end();
    call.write(SERVING);
    stopped.addEventListener("abort", end);
    call.on("cancelled", () => stopped.removeEventListener("abort", end));
  };
  const bytes = (it: Buffer): Buffer => it;
  server.register("/grpc.health.v1.Health/Check", check, bytes, bytes, "unary");
  server.register("/grpc.health.v1.Health/Watch", watch, bytes, bytes, "serverStream");
}
