/** `mongodb://` states no TLS mode, so the address of each member decides whether it may get plain text. */
import type { Socket } from "node:net";
import type { MongoClientOptions } from "mongodb";
import { Connection } from "mongodb/lib/cmap/connection.js";
import { explainTlsFailure } from "../../base/credentials/mod.ts";
import { messageOf } from "../../base/mod.ts";
import { lookUpNearestFirst, scopeOf } from "../../steps/servers/address_scope.ts";
import { DecisionError } from "../../steps/step.ts";
import { tlsSettingNames } from "../../steps/tls_option.ts";

/** A server without TLS closes the connection in the handshake. */
const NO_TLS = /before secure TLS connection|ECONNRESET|corrupt message/;

/** Guards the connections of one client without TLS. */
export class PlainTextGuard {
  /** Why a member needs TLS. Undefined until the guard has refused one. */
  reason: string | undefined;

  /** `sendsPassword`: whether the login has the password in clear text. */
  constructor(private readonly sendsPassword: boolean) {}

  /** The driver creates a `connectionType` for each connected socket, also of a member that it has discovered. */
  get clientOptions(): MongoClientOptions {
    const admit = (socket: Socket): Socket => this.#admit(socket);
    class GuardedConnection extends Connection {
      constructor(socket: Socket, options: never) {
        super(admit(socket), options);
      }
    }
    return { lookup: lookUpNearestFirst, connectionType: GuardedConnection } as MongoClientOptions;
  }

  /** Returns the refusal if `error` says that the server cannot have verified TLS, and else `error`. */
  explainTlsError(error: unknown, name: string): unknown {
    const message = messageOf(error);
    const failure = explainTlsFailure(message, "the server", tlsSettingNames("tls"));
    if (failure === undefined && !NO_TLS.test(message)) return error;
    const cause = failure?.message ?? "the server offers none; turn it on there";
    return new DecisionError({
      text:
        `${name}: ${this.reason}, and ${cause}, or add tls=false to the URL to connect without encryption`,
      options: failure?.distrust?.kind === "unknown_issuer" ? [["tls.ca", "FILE"]] : [],
      failureKind: "tls",
    });
  }

  #admit(socket: Socket): Socket {
    const scope = scopeOf(socket.remoteAddress);
    if (scope === "local" || (scope === "private" && !this.sendsPassword)) return socket;
    this.reason = scope === "public"
      ? "a public address needs TLS"
      : "authMechanism=PLAIN needs TLS to protect the password";
    socket.destroy();
    throw new Error(this.reason);
  }
}
