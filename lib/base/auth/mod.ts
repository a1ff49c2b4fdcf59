/**
 * auth: who may do what.
 *
 * In:  the token and certificate of a client, the tokens of the cluster, a gRPC method or HTTP path.
 * Out: the client's identity, and whether it may make the call.
 * Owns: roles, name patterns, and the table from every method and path to its permission.
 * Never: reads files, a clock or the network; `credentials/` and the servers do that.
 */
export { Authenticator, type Client } from "./authenticator.ts";
export { ANONYMOUS, FULL_ACCESS, type Identity, matchesNames } from "./identity.ts";
export { isNamePattern } from "./name_pattern.ts";
export {
  API_PERMISSIONS,
  type ApiRoute,
  HTTP_PERMISSIONS,
  type HttpPath,
  METHOD_PERMISSIONS,
  type MethodPermission,
  permissionOf,
  PUSH_PERMISSION,
} from "./permissions.ts";
export { allow, mayCall, type Permission } from "./permission.ts";
export { type Role, ROLES } from "./role.ts";
export { hashToken, type Token, type TokenLookup } from "./token.ts";
