/**
 * transport: the connections between the nodes of a cluster.
 *
 * In:  Raft messages and requests for other nodes.
 * Out: the same messages and requests at the recipient, undamaged, in bounded memory.
 * Owns: the connections, their queues and the wire protocol.
 * Never: interprets messages or requests.
 */
export * from "./transport.ts";
export type { Refusal } from "./frames/frame.ts";
export { loadFrameCodec } from "./frames/frame_codec.ts";
export type { RejectReason, TransportMetrics } from "./tcp/observer.ts";
export { ownUserSockets } from "./tcp/own_user_sockets.ts";
export { secretSockets } from "./tcp/secret_sockets.ts";
export { plainSockets, type Sockets } from "./tcp/sockets.ts";
export { openRaftPort } from "./tcp/tcp_port.ts";
export { tlsSockets } from "./tcp/tls_sockets.ts";
