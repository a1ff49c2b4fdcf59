/**
 * auth: who may do what.
 *
 * In:  the token and certificate of a client, the tokens of the cluster, the permission of a call.
 * Out: the client's identity, and whether it may make the call.
 * Owns: roles, name patterns, and the kinds of permissions.
 * Never: reads files, a clock or the network; `credentials/` and the servers do that.
 */
export { Authenticator, type Client, type TcpEnds } from "./authenticator.ts";
export { ANONYMOUS, FULL_ACCESS, type Identity, matchesNames } from "./identity.ts";
export { mayUseInstance } from "./instance_id.ts";
export { isNamePattern } from "./name_pattern.ts";
export { isOtherUser, maySeeRecords, requireOwner } from "./owner_rule.ts";
export * from "./permission.ts";
export { type Role, ROLES } from "./role.ts";
export { hashToken, type Token, type TokenLookup } from "./token.ts";
