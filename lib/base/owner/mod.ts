/**
 * owner: recognizes the user who runs a node. A node without tokens obeys only that user and root.
 *
 * In:    the two ends of a TCP connection on this machine; the address of a node.
 * Out:   the user of a socket, on Linux; elsewhere, secrets in files that only the user can read.
 * Owns:  the names of those files.
 * Never: decides what a client may do; `auth/` does that.
 */
export { findOwnerToken, type OwnerToken } from "./find_token.ts";
export { OwnerFiles } from "./owner_files.ts";
export { openSocketOwners, SocketOwners } from "./socket_owners.ts";
