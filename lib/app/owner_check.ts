/** Composes how the ports without credentials recognize the user who runs the node. */
import { type Client, hashToken } from "../base/auth/mod.ts";
import type { Config } from "../base/config/mod.ts";
import { OwnerFiles, type SocketOwners } from "../base/owner/mod.ts";
import { systemTimers } from "../base/system.ts";
import { ownUserSockets, secretSockets, type Sockets } from "../cluster/transport/mod.ts";

export type OwnerCheck = {
  /** Undefined if every client has credentials or full access. */
  readonly isOwner: ((client: Client) => boolean) | undefined;
  /** Limits the connections between nodes, unless they have credentials. */
  readonly limitPeers: (sockets: Sockets) => Sockets;
  /** Set if sockets do not tell their user. */
  readonly files: OwnerFiles | undefined;
};

const NO_CHECK: OwnerCheck = { isOwner: undefined, limitPeers: (it) => it, files: undefined };

/** `socketOwners` is undefined on a system that has none. Throws FatalError. */
export function openOwnerCheck(
  { cluster, http, tls, security }: Config,
  socketOwners: SocketOwners | undefined,
): OwnerCheck {
  const isHttpOpen = http.listenAddr !== undefined && tls.http?.ca === undefined;
  const checksClients = security.adminTokenFile === undefined &&
    (tls.grpc?.ca === undefined || isHttpOpen);
  const checksPeers = cluster.secret === undefined && tls.raft?.ca === undefined;
  if (security.isInsecure || !(checksClients || checksPeers)) return NO_CHECK;
  const { isOwner, limitPeers, files } = socketOwners === undefined
    ? checkByFiles(new OwnerFiles(Deno.env.toObject()))
    : checkBySockets(socketOwners);
  return {
    isOwner: checksClients ? isOwner : undefined,
    limitPeers: checksPeers ? limitPeers : NO_CHECK.limitPeers,
    files,
  };
}

function checkBySockets(owners: SocketOwners): OwnerCheck {
  return {
    isOwner: ({ connection }) => connection !== undefined && owners.isOwnClient(connection),
    limitPeers: (sockets) => ownUserSockets(sockets, owners),
    files: undefined,
  };
}

function checkByFiles(files: OwnerFiles): OwnerCheck {
  const hash = hashToken(files.token);
  return {
    isOwner: ({ token }) => token !== undefined && hashToken(token) === hash,
    limitPeers: (sockets) => secretSockets(sockets, files.openClusterSecret(), systemTimers),
    files,
  };
}
