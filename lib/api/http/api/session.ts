/** Signing in and out with the web page. */
import type { IncomingMessage } from "node:http";
import { type Identity, isOtherUser, mayCall, READERS } from "../../../base/auth/mod.ts";
import { ConveyorError } from "../../../base/mod.ts";
import { type HttpAccess, identifyByToken } from "../client_identity.ts";
import type { Session } from "./contract.ts";
import type { ApiResponse } from "./handler.ts";

export function getSession(
  identity: Identity,
  { authenticator }: HttpAccess,
): Session {
  const { name, role, only } = identity;
  return {
    name,
    role,
    only: [...only],
    needs_token: authenticator.isEnabled,
    is_other_user: isOtherUser(identity),
  };
}

/** Fails with ConveyorError `unauthenticated` or `permission_denied`. */
export async function signIn(
  request: IncomingMessage,
  { token }: { readonly token: string },
  access: HttpAccess,
): Promise<ApiResponse> {
  const identity = await identifyByToken(request, token, access);
  if ("reason" in identity) throw new ConveyorError("unauthenticated", identity.reason);
  if (!mayCall(identity, { roles: READERS })) {
    throw new ConveyorError(
      "permission_denied",
      `the token ${identity.name} has the role ${identity.role}, which may not read the page; ` +
        `use one of the roles ${READERS.join(", ")}`,
    );
  }
  access.sessions.end(request.headers.cookie);
  const body = getSession(identity, access);
  const headers = { "set-cookie": access.sessions.start(identity) };
  return { status: 200, body, headers };
}

export function signOut(cookie: string | undefined, { sessions }: HttpAccess): ApiResponse {
  return { status: 200, body: {}, headers: { "set-cookie": sessions.end(cookie) } };
}
