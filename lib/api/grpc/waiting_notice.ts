import type { Socket } from "node:net";
import { type Cancel, type Millis, type Timers, WAITING_NOTICE } from "../../base/mod.ts";
import type { GrpcAccess } from "./access/grpc_access.ts";
import { ConnectionListener } from "./rpc/server/listener.ts";

/** In a normal start, the peers come within this time, and the port opens only when the node serves. */
const DELAY_MS: Millis = 5_000;
const MAX_CONNECTIONS = 16;

/**
 * Tells `status` on the gRPC port why the node does not serve yet. The answer is a line of text, not HTTP/2, so
 * gRPC clients treat the node as unreachable: they wait, or use another one.
 */
export class WaitingNotice {
  #reason = "";
  #cancelTimer: Cancel | undefined;
  #listener: Promise<ConnectionListener | undefined> | undefined;

  constructor(
    private readonly address: string,
    private readonly access: GrpcAccess,
    private readonly timers: Timers,
  ) {}

  show(reason: string): void {
    // Tokens cannot be checked yet.
    const isPublic = !this.access.authenticator.isEnabled;
    this.#reason = isPublic ? reason : "its log names the missing members";
    this.#cancelTimer ??= this.timers.after(DELAY_MS, () => this.#listen());
  }

  async close(): Promise<void> {
    this.#cancelTimer?.();
    const listener = await this.#listener;
    const closed = listener?.close();
    listener?.destroyAll();
    await closed;
  }

  #listen(): void {
    const { address, timers, access: { tls } } = this;
    const answer = (socket: Socket): void => {
      socket.on("error", () => {}).resume().end(`${WAITING_NOTICE}${this.#reason}\n`);
    };
    // The gRPC server reports a port that is in use.
    this.#listener = ConnectionListener.listen(
      address,
      timers,
      answer,
      () => {},
      MAX_CONNECTIONS,
      tls,
    )
      .catch(() => undefined);
  }
}
