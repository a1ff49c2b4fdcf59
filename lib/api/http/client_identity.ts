import type { IncomingMessage } from "node:http";
import type { AuditRecorder } from "../../base/audit/mod.ts";
import {
  ANONYMOUS,
  type Authenticator,
  type Client,
  type Identity,
  isOtherUser,
  mayCall,
  type Permission,
} from "../../base/auth/mod.ts";
import { GRPC_LIMITS } from "../../base/mod.ts";
import { commonNameOf } from "../../base/credentials/mod.ts";
import type { BrowserSessions } from "./browser_sessions.ts";

/** Who may use the HTTP port. */
export type HttpAccess = {
  readonly authenticator: Authenticator;
  readonly audit: AuditRecorder;
  readonly sessions: BrowserSessions;
  /** Whether clients without a token need a certificate, even if authentication is off. */
  readonly requiresCertificate: boolean;
  /** Resolves when this node knows all tokens that exist now. */
  readonly refreshTokens: () => Promise<void>;
};

/** A request that is refused: its HTTP status and the reason. */
export type Refusal = { readonly status: 401 | 403; readonly reason: string };

const NOT_THE_OWNER =
  "this node obeys only the user who runs it; on Linux, connect as that user; " +
  "on macOS and Windows, open the link that it printed at its last start";

/** Whether the URL has a parameter with a token, which would end up in logs and histories. */
export function hasTokenInUrl({ url = "" }: Pick<IncomingMessage, "url">): boolean {
  // The URLs of webhooks have parameters of their sender, such as page_token.
  if (url.startsWith("/push/")) return /[?&#]((access|auth|api|bearer)[_-]?)?token=/i.test(url);
  return /[?&#][^=&#]*token[^=&#]*=/i.test(url);
}

/**
 * Identifies the client by its token, session cookie or certificate, and checks that it has the
 * permission. The audit log records refusals.
 */
export async function identifyClient(
  request: IncomingMessage,
  permission: Permission,
  access: HttpAccess,
): Promise<Identity | Refusal> {
  if (permission.roles === undefined) return ANONYMOUS;
  const result = await identify(request, access);
  const isIdentified = "role" in result;
  if (isIdentified && mayCall(result, permission)) return result;
  recordRefusal(request, isIdentified ? result : undefined, access);
  if (!isIdentified) return { status: 401, reason: result.reason };
  return { status: 403, reason: `the role ${result.role} may not do this` };
}

/** Whether the client has a valid token, session or certificate, or needs none. */
export async function isIdentified(request: IncomingMessage, access: HttpAccess): Promise<boolean> {
  return "role" in await identify(request, access);
}

/** Identifies a client by the token that it signs in with. The audit log records refusals. */
export async function identifyByToken(
  request: IncomingMessage,
  token: string,
  access: HttpAccess,
): Promise<Identity | Refusal> {
  const result = await authenticate({ ...clientOf(request), token }, access);
  // A session outlives this connection, so it keeps the result of the check.
  if ("role" in result && !isOtherUser(result)) return { ...result, isOwner: undefined };
  recordRefusal(request, undefined, access);
  return { status: 401, reason: "reason" in result ? result.reason : NOT_THE_OWNER };
}

export function recordRefusal(
  { socket, url = "" }: IncomingMessage,
  identity: Identity | undefined,
  { audit }: HttpAccess,
): void {
  audit.record({
    client: identity?.name ?? "",
    address: socket.remoteAddress ?? "",
    method: url.replace(/[?#].*$/s, "").slice(0, GRPC_LIMITS.auditedNameLength),
    names: [],
    revision: 0,
    status: identity === undefined ? "UNAUTHENTICATED" : "PERMISSION_DENIED",
  });
}

async function identify(
  request: IncomingMessage,
  access: HttpAccess,
): Promise<Identity | { readonly reason: string }> {
  const client = clientOf(request);
  const { cookie } = request.headers;
  const session = client.token === undefined ? access.sessions.find(cookie) : undefined;
  return session ?? await authenticate(client, access);
}

async function authenticate(
  client: Client,
  { authenticator, requiresCertificate, refreshTokens }: HttpAccess,
): Promise<Identity | { readonly reason: string }> {
  const isCertificateMissing = requiresCertificate && client.certificate === undefined;
  if (!authenticator.isEnabled && isCertificateMissing) {
    return { reason: "this port requires a certificate of the CA" };
  }
  const result = authenticator.identify(client);
  if ("role" in result || !result.mayBeNew) return result;
  await refreshTokens();
  return authenticator.identify(client);
}

function clientOf({ headers, socket }: IncomingMessage): Client {
  const { authorization } = headers;
  const [, token = ""] = /^bearer +(\S+) *$/i.exec(authorization ?? "") ?? [];
  return {
    token: authorization === undefined ? undefined : token,
    certificate: commonNameOf(socket),
    connection: socket,
  };
}
