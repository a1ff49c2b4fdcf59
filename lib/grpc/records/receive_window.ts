import type { Http2Session } from "node:http2";
import { GRPC_LIMITS } from "../../base/mod.ts";
import { http2StreamOf, readProperty } from "../rpc/raw_call.ts";

/**
 * Enlarges the HTTP/2 flow-control windows of connections that push records. The default allows 64 KiB
 * per round trip, less than a usual batch, and a grpc-js server has no option for it.
 */
export class ReceiveWindows {
  readonly #enlarged = new WeakSet<Http2Session>();

  /** `call` is a call of grpc-js whose client may push. */
  enlarge(call: object): void {
    const session = readProperty(http2StreamOf(call), "session") as Http2Session | undefined;
    if (session === undefined || session.destroyed || this.#enlarged.has(session)) return;
    this.#enlarged.add(session);
    session.setLocalWindowSize(GRPC_LIMITS.pushConnectionWindowBytes);
    session.settings({ initialWindowSize: GRPC_LIMITS.pushStreamWindowBytes });
  }
}
