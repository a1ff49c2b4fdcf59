import { type Millis, TOKEN_LIMITS } from "../mod.ts";
import { FULL_ACCESS, type Identity } from "./identity.ts";
import { hashToken, type Token, type TokenLookup } from "./token.ts";

/** The addresses of a TCP connection, as a socket has them. */
export type TcpEnds = {
  readonly localAddress?: string | undefined;
  readonly localPort?: number | undefined;
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
};

/** What a client shows of itself. */
export type Client = {
  readonly token: string | undefined;
  /** Common name of its certificate, which the server has verified. */
  readonly certificate: string | undefined;
  /** The same object for all calls of one connection. */
  readonly connection?: TcpEnds | undefined;
};

export type AuthenticatorOptions = {
  /** Wall-clock time, against which expiry is checked. */
  readonly now: () => Millis;
  /** Undefined while the node starts. */
  readonly tokens: () => TokenLookup | undefined;
  /**
   * The hash of the admin token. Undefined if there is none: authentication is then off, and every
   * client that can connect is admitted.
   */
  readonly adminTokenHash: () => string | undefined;
  /** Whether a client is the node's user, if authentication is off. Without it, every client has full access. */
  readonly isOwner?: ((client: Client) => boolean) | undefined;
};

/** Why a client has no identity. */
export type Unidentified = {
  readonly reason: string;
  /** The cluster may have a token that this node does not know yet. */
  readonly mayBeNew: boolean;
};

const NO_TOKEN: Unidentified = {
  reason: "no token; send the metadata authorization: Bearer TOKEN",
  mayBeNew: false,
};
const UNKNOWN_TOKEN: Unidentified = { reason: "unknown or revoked token", mayBeNew: true };

/** Identifies clients by their token, or else by their certificate. */
export class Authenticator {
  /** Hashes of known tokens, because a hash costs as much as the rest of a small call. */
  readonly #hashes = new Map<string, string>();

  constructor(private readonly options: AuthenticatorOptions) {}

  get isEnabled(): boolean {
    return this.options.adminTokenHash() !== undefined;
  }

  identify(client: Client): Identity | Unidentified {
    const { token, certificate } = client;
    const adminTokenHash = this.options.adminTokenHash();
    if (adminTokenHash === undefined) {
      return certificate === undefined
        ? this.#identifyUser(client)
        : { ...FULL_ACCESS, name: certificate };
    }
    if (token !== undefined) return this.#identifyToken(token, adminTokenHash);
    if (certificate === undefined) return NO_TOKEN;
    const found = this.options.tokens()?.findCertificate(certificate);
    if (found !== undefined) return this.#toIdentity(found);
    const reason = `certificate ${JSON.stringify(certificate)} has no role, and there is no token`;
    return { reason, mayBeNew: true };
  }

  /** Whether an identity from `identify` has not been revoked and has not expired since. */
  isValid({ token, adminTokenHash }: Identity): boolean {
    if (token === undefined) return adminTokenHash === this.options.adminTokenHash();
    const tokens = this.options.tokens();
    const current = token.hash === undefined
      ? tokens?.findCertificate(token.name)
      : tokens?.findByHash(token.hash);
    return current === token && !this.#isExpired(token);
  }

  #identifyUser(client: Client): Identity {
    const { isOwner } = this.options;
    if (isOwner === undefined) return FULL_ACCESS;
    let answer: boolean | undefined;
    return { ...FULL_ACCESS, isOwner: () => answer ??= isOwner(client) };
  }

  #identifyToken(token: string, adminTokenHash: string): Identity | Unidentified {
    const known = this.#hashes.get(token);
    const hash = known ?? hashToken(token);
    const isAdmin = hash === adminTokenHash;
    const found = isAdmin ? undefined : this.options.tokens()?.findByHash(hash);
    if (!isAdmin && found === undefined) return UNKNOWN_TOKEN;
    if (known === undefined) this.#remember(token, hash);
    if (found !== undefined) return this.#toIdentity(found);
    return { ...FULL_ACCESS, name: "admin", adminTokenHash };
  }

  #toIdentity(token: Token): Identity | Unidentified {
    const { name, role, only, expiresAt } = token;
    if (!this.#isExpired(token)) return { name, role, only, token };
    const expiry = new Date(expiresAt ?? 0).toISOString();
    return { reason: `token ${JSON.stringify(name)} expired at ${expiry}`, mayBeNew: false };
  }

  #isExpired({ expiresAt }: { readonly expiresAt: Millis | undefined }): boolean {
    return expiresAt !== undefined && this.options.now() >= expiresAt;
  }

  #remember(token: string, hash: string): void {
    if (this.#hashes.size >= TOKEN_LIMITS.cachedTokens) this.#hashes.clear();
    this.#hashes.set(token, hash);
  }
}
