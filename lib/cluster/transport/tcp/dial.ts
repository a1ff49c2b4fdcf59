import {
  type HelloPurpose,
  PROTOCOL_VERSION,
  type Refusal,
  type WelcomePurpose,
} from "../frames/frame.ts";
import { Connection } from "./connection.ts";
import { type PortContext, ResettableTimer, type SocketTracker } from "./context.ts";
import { SendQueue } from "./send_queue.ts";
import { parseAddress } from "./sockets.ts";

/** Result of a handshake. The connection stays open only after a welcome. */
export type DialResult =
  | {
    readonly type: "welcome";
    readonly purpose: WelcomePurpose;
    readonly connection: Connection;
  }
  | { readonly type: "refused"; readonly refusal: Refusal }
  | { readonly type: "failed"; readonly reason: string };

/**
 * Connects to `address`, sends a hello and waits for the response, with a timeout for each step.
 * Calls `done` once, unless the returned function cancels the attempt first. Throws ConveyorError
 * `invalid_argument` if the address is invalid.
 */
export function dial(
  address: string,
  purpose: HelloPurpose,
  context: PortContext,
  openSockets: SocketTracker,
  done: (result: DialResult) => void,
): () => void {
  const { codec, timers, limits } = context;
  const timer = new ResettableTimer(timers);
  const queue = new SendQueue(codec, limits);
  let connection: Connection | undefined;
  let hasEnded = false;

  const end = (result: DialResult | undefined): void => {
    if (hasEnded) return;
    hasEnded = true;
    timer.clear();
    if (result?.type !== "welcome") {
      connection?.close("closed");
      socket.destroy();
    }
    if (result !== undefined) done(result);
  };
  const fail = (reason: string): void => end({ type: "failed", reason });

  const sendHello = (): void => {
    if (hasEnded) return;
    timer.set(
      limits.welcomeMs,
      () => fail(`no response to the hello within ${limits.welcomeMs} ms`),
    );
    connection = new Connection(socket, queue, {
      onFrame(frame) {
        if (connection === undefined) return;
        if (frame.type === "welcome") {
          end({ type: "welcome", purpose: frame.purpose, connection });
        } else if (frame.type === "refusal") {
          end({ type: "refused", refusal: frame.refusal });
        } else fail("the server is not a node of this program");
      },
      onClosed: (reason, detail) => fail(detail ?? `connection closed (${reason})`),
    }, context);
    queue.pushControl({ type: "hello", version: PROTOCOL_VERSION, purpose });
    connection.flush();
  };

  const socket = context.sockets.dial(parseAddress(address), sendHello);
  openSockets.add(socket);
  socket.on("error", (error) => fail(error.message));
  socket.once("close", () => fail("connection closed"));
  timer.set(limits.connectMs, () => fail(`no connection within ${limits.connectMs} ms`));
  return () => end(undefined);
}
