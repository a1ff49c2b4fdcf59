import type { Authenticator, Identity } from "../../base/auth/mod.ts";
import { type Clock, type Millis, SESSION_LIMITS } from "../../base/mod.ts";

export type BrowserSessionsOptions = {
  readonly authenticator: Authenticator;
  readonly clock: Clock;
  /** Returns a new random string. */
  readonly createSecret: () => string;
  /** Whether browsers connect with TLS. */
  readonly isSecure: boolean;
  /** Differs between the nodes of a host, which get each other's cookies. */
  readonly nodeKey: string;
};

type Session = { readonly identity: Identity; readonly endsAt: Millis };

/**
 * Sessions of the web page. A browser signs in with a token and gets a cookie that scripts cannot
 * read. The cookie is not the token, because browsers send cookies to every port of a host.
 *
 * Sessions are in memory: after a restart of the node, or on another node, the browser signs in again.
 */
export class BrowserSessions {
  /** By the value of the cookie, oldest first. */
  readonly #sessions = new Map<string, Session>();
  /** The value of the cookie, for the identities that `find` returns. */
  readonly #values = new WeakMap<Identity, string>();

  constructor(private readonly options: BrowserSessionsOptions) {}

  /** Signs in: returns the `set-cookie` header. Each session needs an identity object of its own. */
  start(identity: Identity): string {
    const { createSecret, clock } = this.options;
    const value = createSecret();
    this.#values.set(identity, value);
    this.#sessions.set(value, { identity, endsAt: clock.monotonic() + SESSION_LIMITS.durationMs });
    if (this.#sessions.size > SESSION_LIMITS.sessions) {
      const clients = Map.groupBy(this.#sessions, ([, { identity }]) => identity.name).values();
      const [[oldest] = [""]] = clients.reduce((most, own) =>
        own.length > most.length ? own : most
      );
      this.#sessions.delete(oldest);
    }
    return this.#cookie(value, SESSION_LIMITS.durationMs);
  }

  /** `cookies` is the `cookie` header. Undefined if the session has ended or its token is invalid. */
  find(cookies: string | undefined): Identity | undefined {
    return this.#identityOf(this.#valueIn(cookies));
  }

  /** Whether the identity is that of a session, and the session has ended. */
  hasEnded(identity: Identity): boolean {
    const value = this.#values.get(identity);
    return value !== undefined && this.#identityOf(value) === undefined;
  }

  #identityOf(value: string): Identity | undefined {
    const session = this.#sessions.get(value);
    if (session === undefined) return undefined;
    const { authenticator, clock } = this.options;
    const { identity, endsAt } = session;
    if (clock.monotonic() < endsAt && authenticator.isValid(identity)) return identity;
    this.#sessions.delete(value);
    return undefined;
  }

  /** Signs out: returns the `set-cookie` header that removes the cookie. */
  end(cookies: string | undefined): string {
    this.#sessions.delete(this.#valueIn(cookies));
    return this.#cookie("", 0);
  }

  /** With the prefix `__Host-`, browsers accept the cookie only from this host, over TLS. */
  get #name(): string {
    const { isSecure, nodeKey } = this.options;
    return `${isSecure ? "__Host-" : ""}conveyor-session-${nodeKey}`;
  }

  #cookie(value: string, durationMs: Millis): string {
    const secure = this.options.isSecure ? "; Secure" : "";
    const maxAge = Math.floor(durationMs / 1_000);
    return `${this.#name}=${value}; Path=/; Max-Age=${maxAge}; HttpOnly; SameSite=Strict${secure}`;
  }

  #valueIn(cookies: string | undefined): string {
    const prefix = `${this.#name}=`;
    const found = (cookies ?? "").split(";").map((one) => one.trim())
      .find((one) => one.startsWith(prefix));
    return found?.slice(prefix.length) ?? "";
  }
}
