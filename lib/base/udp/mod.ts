/**
 * udp: what every UDP socket of a node needs.
 *
 * In:  a socket, or its port.
 * Out: turns for other work during a flood; the datagrams that the kernel has dropped.
 * Owns: the open tables of the kernel.
 * Never: opens a socket.
 */
export { readInTurns } from "../runtime/patch_udp_turns.ts";
export { openUdpTables, readUdpDrops } from "./udp_drops.ts";
