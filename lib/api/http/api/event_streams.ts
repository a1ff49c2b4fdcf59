import type { ServerResponse } from "node:http";
import type { Identity } from "../../../base/auth/mod.ts";
import { API_LIMITS, ConveyorError, GRPC_LIMITS, type Timers } from "../../../base/mod.ts";
import type { LocalCallOptions } from "../../grpc/mod.ts";
import { PAGE_HEADERS } from "../browser_requests.ts";
import type { HttpAccess } from "../client_identity.ts";
import { EventStream } from "./event_stream.ts";

/** Open streams of events, within limits per client and in all. */
export class EventStreams {
  /** Streams per client. */
  readonly #counts = new Map<string, number>();
  readonly #streams = new Map<EventStream, Identity>();

  constructor(private readonly options: { readonly access: HttpAccess; readonly timers: Timers }) {}

  /** Throws `resource_exhausted` at a limit. */
  open(response: ServerResponse, { identity, address }: LocalCallOptions): EventStream {
    const { streams, streamsPerClient, retryStreamMs } = API_LIMITS;
    const client = JSON.stringify([identity.name, address]);
    const ownCount = this.#counts.get(client) ?? 0;
    if (this.#streams.size >= streams || ownCount >= streamsPerClient) {
      const limit = ownCount >= streamsPerClient
        ? `${streamsPerClient} streams of one client`
        : `${streams} streams`;
      const message = `limit of ${limit} reached; close other pages, or use another node`;
      throw new ConveyorError("resource_exhausted", message, retryStreamMs);
    }
    this.#counts.set(client, ownCount + 1);
    const { timers } = this.options;
    const stream = new EventStream(response, PAGE_HEADERS, timers);
    this.#streams.set(stream, identity);
    let cancel = () => {};
    const checkIdentity = () => {
      if (!this.#isValid(identity)) return stream.end();
      cancel = timers.after(GRPC_LIMITS.revalidationIntervalMs, checkIdentity);
    };
    checkIdentity();
    stream.closed.addEventListener("abort", () => {
      cancel();
      this.#streams.delete(stream);
      this.#remove(client);
    });
    return stream;
  }

  /** Ends the streams of sessions that have ended, without waiting for their next check. */
  endSignedOut(): void {
    for (const [stream, identity] of this.#streams) if (!this.#isValid(identity)) stream.end();
  }

  #isValid(identity: Identity): boolean {
    const { authenticator, sessions } = this.options.access;
    return authenticator.isValid(identity) && !sessions.hasEnded(identity);
  }

  #remove(client: string): void {
    const rest = (this.#counts.get(client) ?? 0) - 1;
    if (rest > 0) this.#counts.set(client, rest);
    else this.#counts.delete(client);
  }
}
