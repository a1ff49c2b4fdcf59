/**
 * udp: what every UDP socket of a node needs.
 *
 * In:  a socket, or its port.
 * Out: a larger receive buffer; turns for other work during a flood; the datagrams that the kernel has dropped.
 * Owns: the open tables of the kernel.
 * Never: binds a socket.
 */
export { growReceiveBuffer, loadSocketOptions } from "../runtime/patch_udp_buffer.ts";
export { freeDatagram } from "../runtime/patch_udp_memory.ts";
export { readInTurns } from "../runtime/patch_udp_turns.ts";
export { openUdpTables, readUdpDrops } from "./udp_drops.ts";
