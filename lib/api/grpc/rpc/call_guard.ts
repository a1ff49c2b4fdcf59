import {
  ANONYMOUS,
  type Authenticator,
  type Client,
  FULL_ACCESS,
  type Identity,
  type TcpEnds,
} from "../../../base/auth/mod.ts";
import { ConveyorError } from "../../../base/mod.ts";
import { commonNameOf } from "../../../base/credentials/mod.ts";
import type { ControlPlane } from "../../../cluster/node/api.ts";
import { LocalCall } from "./local_calls.ts";
import { http2StreamOf, type RawCall, readProperty } from "./raw_call.ts";
import type { MethodPermission } from "../../table/mod.ts";

type Peer = Omit<Client, "token">;

const UNKNOWN_PEER: Peer = { certificate: undefined };

/** Identifies the clients of calls. */
export class CallGuard {
  /** By HTTP/2 session. */
  readonly #peers = new WeakMap<object, Peer>();

  /** Without an authenticator, every client has full access. */
  constructor(
    private readonly authenticator: Authenticator | undefined,
    private readonly plane: Pick<ControlPlane, "read">,
  ) {}

  /**
   * Returns the identity at once if this node knows the client, since a promise would cost every
   * call. Throws ConveyorError `unauthenticated`.
   */
  identify(raw: RawCall, { roles }: MethodPermission): Identity | Promise<Identity> {
    if (raw instanceof LocalCall) return raw.identity;
    if (this.authenticator === undefined) return FULL_ACCESS;
    if (roles === undefined) return ANONYMOUS;
    const client = this.#clientOf(raw);
    const result = this.authenticator.identify(client);
    if ("role" in result) return result;
    if (!result.mayBeNew) throw unauthenticated(result.reason);
    return this.#identifyNew(client);
  }

  /** Whether the client has a token or certificate that this node knows now, or needs none. */
  isKnown(raw: Pick<RawCall, "metadata">): boolean {
    return "role" in (this.authenticator?.identify(this.#clientOf(raw)) ?? FULL_ACCESS);
  }

  /** Whether the identity of a running call has not been revoked and has not expired. */
  isValid(identity: Identity): boolean {
    return identity === ANONYMOUS || (this.authenticator?.isValid(identity) ?? true);
  }

  /** A token may have been created on another node a moment ago. */
  async #identifyNew(client: Client): Promise<Identity> {
    await this.plane.read(() => undefined, { consistency: "linearizable" });
    const result = this.authenticator?.identify(client) ?? FULL_ACCESS;
    if ("role" in result) return result;
    throw unauthenticated(result.reason);
  }

  #clientOf(raw: Pick<RawCall, "metadata">): Client {
    const [header] = raw.metadata.get("authorization");
    const [, token] = /^bearer +(\S+) *$/i.exec(String(header ?? "")) ?? [];
    const { certificate, connection } = this.#peerOf(raw);
    return { token: header === undefined ? undefined : token ?? "", certificate, connection };
  }

  #peerOf(raw: object): Peer {
    const session = readProperty(http2StreamOf(raw), "session");
    if (typeof session !== "object" || session === null) return UNKNOWN_PEER;
    let peer = this.#peers.get(session);
    if (peer === undefined) {
      const socket = readProperty(session, "socket");
      peer = isSocket(socket)
        ? { certificate: commonNameOf(socket), connection: endsOf(socket) }
        : UNKNOWN_PEER;
      this.#peers.set(session, peer);
    }
    return peer;
  }
}

/** Returns a copy, since the socket of a closed session throws. */
function endsOf({ localAddress, localPort, remoteAddress, remotePort }: TcpEnds): TcpEnds {
  return { localAddress, localPort, remoteAddress, remotePort };
}

function isSocket(value: unknown): value is Parameters<typeof commonNameOf>[0] {
  return typeof value === "object" && value !== null;
}

export function describe({ name, token }: Identity): string {
  const kind = token !== undefined && token.hash === undefined ? "certificate" : "token";
  return `${kind} ${JSON.stringify(name)}`;
}

export function unauthenticated(reason: string): ConveyorError {
  return new ConveyorError("unauthenticated", reason);
}
